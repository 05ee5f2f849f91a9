# Runs .ci/run, or one of its parts, for the workflows ci and nightly.
name: lane
on:
  workflow_call:
    inputs:
      part:
        type: string
        default: ""
permissions:
  contents: read
jobs:
  run:
    runs-on: ubuntu-latest
    # The saved schedules of etcd, hashicorp/raft and libraft are for the versions in Debian 12.
    container:
      image: debian:12
      options: --init
    # GitHub's maximum. A change to Raft.tla runs nearly all models and mutants, and three Lean proofs.
    timeout-minutes: 360
    env:
      # Java takes the home directory from /etc/passwd, but the actions take it from HOME.
      MAVEN_OPTS: -Duser.home=/github/home
    steps:
      - run: apt-get update -qq && apt-get install -y -qq --no-install-recommends ca-certificates curl git gnupg libatomic1 maven procps
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - run: .ci/maven "$RUNNER_TEMP/maven" >>"$GITHUB_PATH"
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      - uses: actions/setup-go@v6
        with:
          go-version: "1.25"
          cache: false
      # For Lean, Rust, and Ra, which conda-forge's RabbitMQ contains.
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
          generate-run-shell: false
          micromamba-binary-path: /usr/local/bin/micromamba
      - name: .ci/run ${{ inputs.part }}
        env:
          PART: ${{ inputs.part }}
          RAFT_BASE: ${{ github.event.pull_request.base.sha || github.event.before }}
        run: |
          git config --global --add safe.directory '*'
          RAFT_GO=$(command -v go) .ci/run ${PART:+--part "$PART"}
