name: nightly
on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  run:
    uses: ./.github/workflows/lane.yml
    strategy:
      fail-fast: false
      matrix:
        java: [17, 25]
        part: [models, reductions, mutants, unmutated, prover, proof, code, lean, lean-mutants, planted, search, variants, rafts, long, disk, real-time, browser, new-seeds, pit, rust, release]
        # These check the specs and proofs, whose results do not depend on the JDK.
        exclude:
          - {java: 25, part: models}
          - {java: 25, part: reductions}
          - {java: 25, part: mutants}
          - {java: 25, part: unmutated}
          - {java: 25, part: lean-mutants}
    with:
      java: ${{ matrix.java }}
      part: ${{ matrix.part }}
