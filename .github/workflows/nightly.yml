# The shards, each with a new seed. A failure prints the command that replays it.
name: Nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  shard:
    strategy:
      fail-fast: false
      matrix:
        shard: [simulation, storage, cluster, network, commands, checkout, packaging, integrations]
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    # The tests install Debian's packages, mount small disks and create namespaces.
    container: { image: "rust:1.100-bookworm", options: --privileged --init }
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v6
        with: { node-version: 26 }
      - uses: mamba-org/setup-micromamba@v2
        with: { micromamba-binary-path: /usr/local/bin/micromamba, init-shell: none }
      - run: git config --global --add safe.directory "$PWD"
      - run: npm run test:all -- ${{ matrix.shard }}
