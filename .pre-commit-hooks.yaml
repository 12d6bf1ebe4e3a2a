- id: quorate
  name: quorate check
  description: Checks the clusters or specs in the changed files.
  entry: quorate check --quiet
  language: python
  # A default for Windows clusters. For other kinds and for specs, see docs/ci.md.
  files: (^|/)(cluster|[^/]*\.cluster)\.(toml|json)$
  require_serial: true
  minimum_pre_commit_version: 3.0.0
