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

  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
    groups:
      actions:
        patterns: ['*']
    commit-message:
      prefix: ci
