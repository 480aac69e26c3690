name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    # .ci/run installs its peers from Debian, as root. The tests create mounts, cgroups, networks and containers.
    container:
      image: node:20-bookworm
      options: --privileged --init
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - name: Let Git read the checkout, which belongs to another user
        run: git config --system --add safe.directory '*'
      - run: .ci/run

  # .ci/run tests this version only where micromamba is installed, and then only with the smoke tests.
  node-lts:
    runs-on: ubuntu-latest
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-node@v4
        with:
          node-version: lts/*
      - run: npm run test:unit -- smoke

  tarball:
    runs-on: ubuntu-latest
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-node@v4
        with:
          node-version: lts/*
      # The other jobs use the npm that comes with Node.js, which allows more.
      - run: npm install --global npm@12
      - run: npm run pack
      - uses: actions/upload-artifact@v4
        with:
          name: tarball
          path: tarballs/steppe-server-[0-9]*.tgz
          retention-days: 1

  workstation:
    needs: tarball
    strategy:
      fail-fast: false
      matrix:
        os: [macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 10
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
          sparse-checkout: .ci
      - uses: actions/setup-node@v4
        with:
          node-version: lts/*
      - uses: actions/download-artifact@v4
        with:
          name: tarball
      - run: npm install --global ./steppe-server-*.tgz
      - run: steppe version
      - run: node .ci/workstation.mjs "$(npm root --global)/@steppe/server/dist/bundle/main.mjs"
