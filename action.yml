name: quorate
description: Fails if a cluster misses its requirements, or if a pull request makes it worse.
inputs:
  base:
    description: The revision to compare with. Check out the repository with fetch-depth 0.
    default: origin/${{ github.base_ref || github.event.repository.default_branch }}
  makefile:
    description: Your own copy of quorate's make targets, if you render templates in it.
    default: ""
  working-directory:
    description: The folder that has quorate.toml or the clusters.
    default: .
runs:
  using: composite
  steps:
    - uses: actions/setup-python@v6
      id: python
      with:
        python-version: "3.15"
        update-environment: false
    # The job's own Python stays in place, so these steps must say where ours has its library.
    - name: Install quorate
      shell: bash
      run: |
        export LD_LIBRARY_PATH="${INTERPRETER%/bin/*}/lib${LD_LIBRARY_PATH:+:$LD_LIBRARY_PATH}"
        "$INTERPRETER" -m venv "$RUNNER_TEMP/quorate"
        "$RUNNER_TEMP/quorate/bin/python" -m pip install --quiet "$GITHUB_ACTION_PATH"
      env:
        INTERPRETER: ${{ steps.python.outputs.python-path }}
    - name: Check and compare
      shell: bash
      working-directory: ${{ inputs.working-directory }}
      run: |
        export LD_LIBRARY_PATH="${INTERPRETER%/bin/*}/lib${LD_LIBRARY_PATH:+:$LD_LIBRARY_PATH}"
        export PATH="$RUNNER_TEMP/quorate/bin:$PATH"
        make -f "${MAKEFILE:-$GITHUB_ACTION_PATH/model/quorate/analysis/repository/Makefile}" verify
      env:
        BASE: ${{ inputs.base }}
        MAKEFILE: ${{ inputs.makefile }}
        INTERPRETER: ${{ steps.python.outputs.python-path }}
    - name: Write the job summary
      if: ${{ !cancelled() }}
      shell: bash
      working-directory: ${{ inputs.working-directory }}
      run: |
        for report in .quorate/check.md .quorate/compare.md; do
          if [ -f "$report" ]; then cat "$report" >> "$GITHUB_STEP_SUMMARY"; fi
        done
