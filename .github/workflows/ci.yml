name: ci
on:
  push:
    branches: [main]
  pull_request:
permissions:
  contents: read
jobs:
  run:
    uses: ./.github/workflows/lane.yml
    strategy:
      fail-fast: false
      matrix:
        java: [17, 25]
    with:
      java: ${{ matrix.java }}
