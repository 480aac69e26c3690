name: Rolling upgrade

on:
  schedule:
    - cron: '17 3 * * 1'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  upgrade:
    runs-on: ubuntu-latest
    timeout-minutes: 45
    container:
      image: node:20-bookworm
      options: --privileged --init
    steps:
      - uses: actions/checkout@v4
        with:
          # The test builds the last release from the history.
          fetch-depth: 0
          persist-credentials: false
      - name: Let Git read the checkout, which belongs to another user
        run: git config --system --add safe.directory '*'
      - run: apt-get update && apt-get install -y --no-install-recommends etcd-server iproute2
      - run: npm run build
      - run: npx jest test/src/upgrade/rolling test/src/upgrade/upgrade-command
        env:
          STEPPE_TEST_UPGRADE: '1'
