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
        part: [models, reductions, mutants, unmutated, prover, proof, code, lean, lean-mutants, planted, search, variants, rafts, long, disk, real-time, browser, new-seeds, pit, rust, release]
    with:
      part: ${{ matrix.part }}
