name: All tests

on:
  schedule:
    - cron: '43 1 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  all-tiers:
    runs-on: ubuntu-latest
    timeout-minutes: 180
    container:
      image: node:20-bookworm
      options: --privileged --init
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - name: Let Git read the checkout, which belongs to another user
        run: git config --system --add safe.directory '*'
      # Without these two, .ci/run leaves out Vault, Consul, Nomad, csi-sanity and the second Node.js.
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - uses: actions/setup-go@v5
        with:
          go-version: stable
          cache: false
      - run: .ci/run --all

  simulation:
    runs-on: ubuntu-latest
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-node@v4
        with:
          node-version: lts/*
      # The first seed is random, so every run tries others.
      - run: npm run simulate -- --seeds 2000
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: failed-histories
          path: .cache/simulation
          include-hidden-files: true
