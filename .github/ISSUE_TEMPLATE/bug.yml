name: Something does not work
description: serfx does not do what its documentation says.
labels: [bug]
body:
  - type: markdown
    attributes:
      value: |
        A vulnerability is reported privately: see SECURITY.md. Please leave keys (`rpc_auth`, the keyring) out of what you paste.
  - type: textarea
    id: what
    attributes:
      label: What happens, and what did you expect?
      description: With the whole error, its `code` included.
    validations:
      required: true
  - type: textarea
    id: program
    attributes:
      label: A program that shows it
      description: As short as possible. `TestAgent` of `serfx/testing` may stand in for your cluster.
      render: ts
    validations:
      required: true
  - type: input
    id: versions
    attributes:
      label: Versions
      description: Of serfx, rxjs, the runtime (`node --version`), and Serf (from its package or from `go version -m`, as `serf version` may be wrong).
      placeholder: serfx 1.x.y, rxjs 7.8.2, Node 26.15.1, serf 0.9.4 of Debian 12
    validations:
      required: true
  - type: input
    id: built-with
    attributes:
      label: Compiled or bundled with
      description: The versions of TypeScript and of the bundler, where it matters.
