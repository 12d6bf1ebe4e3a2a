name: verify
on: pull_request
permissions:
  contents: read
  security-events: write # Only the upload to code scanning needs this.
jobs:
  quorate:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # The comparison needs the base branch.
      - uses: actions/setup-python@v5
        with:
          python-version: "3.12"
      # Replace this address with that of your copy of quorate.
      - run: python -m pip install "quorate @ git+https://github.com/your/mirror-of-quorate"
      - run: make verify
        env:
          BASE: origin/${{ github.base_ref }}
      - name: Write the job summary
        if: ${{ !cancelled() && hashFiles('.quorate/*.md') != '' }}
        run: cat .quorate/*.md >> "$GITHUB_STEP_SUMMARY"
      - name: Upload the findings to code scanning
        if: ${{ !cancelled() && hashFiles('.quorate/sarif/*') != '' }}
        continue-on-error: true # Not every private repository has code scanning.
        uses: github/codeql-action/upload-sarif@v4
        with:
          sarif_file: .quorate/sarif
