name: torture

# Longer than a pull request can wait for: real processes under faults, and many seeds of the simulation.
on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  torture:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: "22"
      - run: node configs/tooling/with-pnpm.mjs install
      - run: node configs/tooling/with-pnpm.mjs run torture --minutes 30
  simulation:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: "22"
      - run: node configs/tooling/with-pnpm.mjs install
      - run: node configs/tooling/with-pnpm.mjs run sim --seeds 20000
  cycles:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: "22"
      - run: node configs/tooling/with-pnpm.mjs install
      - run: node configs/tooling/with-pnpm.mjs --filter @dbcluster/acceptance test test/long/cycles.test.ts test/long/asleep.test.ts
        env:
          DBCLUSTER_TEST_REPEAT: "15"
  three-machines:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: "22"
      - run: sudo apt-get update && sudo apt-get install --yes systemd-container debootstrap debian-archive-keyring
      - run: node configs/tooling/with-pnpm.mjs install
      - run: sudo env "PATH=$PATH" node .ci/check-three-machines.mjs
