name: Checked Raft
description: Tests a Raft against a TLA+ specification, from its traces or by driving it.
branding:
  icon: check-circle
  color: green
inputs:
  conform:
    description: The command that starts a node of your port, as in "python3 raft.py". It is driven by the protocol of TEST-A-RAFT.md.
  validate:
    description: Traces of your Raft, or folders of them, in the format of FORMAT.md. One line or several; * stands for any text in a name.
  options:
    description: More options for the command, as in "--runs 2000" or "--merge".
  report:
    description: The folder for what is written.
    default: checked-raft
  artifact:
    description: The name under which that folder is uploaded. A name can be used once in a workflow.
    default: checked-raft-${{ github.job }}-${{ strategy.job-index }}
runs:
  using: composite
  steps:
    # The job keeps its Java, which a port may need, and its Maven settings and toolchains.
    - uses: actions/setup-java@v5
      id: java
      with:
        distribution: temurin
        java-version: 25
        set-default: false
        overwrite-settings: false
        settings-path: ${{ runner.temp }}/checked-raft-maven
    - run: '"$GITHUB_ACTION_PATH/.ci/action-cache" >>"$GITHUB_OUTPUT"'
      id: cache
      shell: bash
    - uses: actions/cache/restore@v5
      id: restore
      with:
        key: ${{ steps.cache.outputs.key }}
        path: ${{ steps.cache.outputs.path }}
    # The build is saved before the check, so that a job with a finding saves it too.
    - run: |
        maven=$("$GITHUB_ACTION_PATH/.ci/maven" "$RUNNER_TEMP/checked-raft-maven")
        PATH=$maven:$PATH "$GITHUB_ACTION_PATH/raft" --version
      if: steps.restore.outputs.cache-hit != 'true'
      shell: bash
      env:
        RAFT_JAVA_HOME: ${{ steps.java.outputs.path }}
    - uses: actions/cache/save@v5
      if: steps.restore.outputs.cache-hit != 'true'
      with:
        key: ${{ steps.cache.outputs.key }}
        path: ${{ steps.cache.outputs.path }}
    - run: '"$GITHUB_ACTION_PATH/.ci/action"'
      shell: bash
      env:
        RAFT_JAVA_HOME: ${{ steps.java.outputs.path }}
        CONFORM: ${{ inputs.conform }}
        VALIDATE: ${{ inputs.validate }}
        OPTIONS: ${{ inputs.options }}
        REPORT: ${{ inputs.report }}
    - uses: actions/upload-artifact@v7
      if: always()
      # The verdict counts, not whether its report could be kept.
      continue-on-error: true
      with:
        name: ${{ inputs.artifact }}
        path: ${{ inputs.report }}
        # A second call in the same job: the folder then has the files of both.
        overwrite: true
