- id: quorate
  name: quorate check
  description: Checks the clusters that the changed files belong to.
  entry: quorate check --quiet --changed
  language: python
  # Checking a spec runs it, so you have to ask for that; see docs/ci.md.
  files: (?i)(?<!\.py)(?<!\.vmt)$
  require_serial: true
  minimum_pre_commit_version: 3.0.0
