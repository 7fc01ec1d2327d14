version: 2
updates:
  # The build copies these packages into dist/, so users get their fixes only with a new release of serfx
  # (docs/third-party.md).
  - package-ecosystem: npm
    directory: /
    schedule:
      interval: weekly
    allow:
      - dependency-name: msgpackr
      - dependency-name: rxjs
      # Only rxjs depends on tslib, and by default Dependabot looks at direct dependencies alone.
      - dependency-name: tslib
        dependency-type: all
    # Leaves the range of the peer dependency rxjs as wide as it is.
    versioning-strategy: increase-if-necessary
    commit-message:
      prefix: fix
      include: scope

  # All other libraries, in one pull request.
  - package-ecosystem: npm
    directory: /
    # Dependabot refuses two rules for one folder, unless their target-branch differs (dependabot-core, issue 1778).
    target-branch: main
    schedule:
      interval: monthly
    groups:
      libraries:
        patterns: ['*']
    ignore:
      - dependency-name: msgpackr
      - dependency-name: rxjs
      # The tools that use the compiler's API need version 6.
      - dependency-name: typescript
        update-types: ['version-update:semver-major']
    versioning-strategy: increase-if-necessary
    commit-message:
      prefix: build
      include: scope

  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
    groups:
      actions:
        patterns: ['*']
    commit-message:
      prefix: ci
