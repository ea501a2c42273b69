name: nightly

# Longer than a pull request can wait for. The release workflow calls it too, and publishes only if all of it passes.
on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
  workflow_call:

permissions:
  contents: read

jobs:
  release-tier:
    runs-on: ubuntu-latest
    timeout-minutes: 360
    steps:
      - uses: actions/checkout@v4
        with:
          # The upgrade tests build earlier releases from the history.
          fetch-depth: 0
      - uses: ./.github/actions/prepare
      - run: .ci/install-programs
      # A part that has not begun after these minutes fails, in time for the summary and the logs.
      - run: npm run test:release -- --minutes=315
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: test-logs-release-tier
          path: test-logs
          if-no-files-found: ignore
  three-machines:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v4
      - uses: ./.github/actions/prepare
      - run: sudo apt-get update && sudo apt-get install --yes systemd-container debootstrap debian-archive-keyring haproxy
      # The check skips itself if a tool is missing, and that must not count as a pass.
      - shell: bash
        run: |
          sudo env "PATH=$PATH" "DBCLUSTER_RQLITED=$DBCLUSTER_RQLITED" npm run check:three-machines | tee "$RUNNER_TEMP/log"
          grep -q ' passed, 0 failed$' "$RUNNER_TEMP/log"
  containers:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v4
        with:
          # The check upgrades the volumes of an earlier release.
          fetch-depth: 0
      - uses: ./.github/actions/prepare
      - run: sudo apt-get update && sudo apt-get install --yes podman runc catatonit netavark aardvark-dns iptables debootstrap debian-archive-keyring
      - uses: mamba-org/setup-micromamba@v2
        with:
          environment-name: tools
          create-args: --channel conda-forge docker-compose kubernetes-helm kubernetes-client kubernetes-server etcd
      - run: sudo env "PATH=$MAMBA_ROOT_PREFIX/envs/tools/bin:$PATH" "DBCLUSTER_RQLITED=$DBCLUSTER_RQLITED" npm run check:containers
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: test-logs-containers
          path: test-logs
          if-no-files-found: ignore
  torture:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v4
      - uses: ./.github/actions/prepare
      - run: node configs/tooling/with-pnpm.mjs run torture --minutes 30
  simulation:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v4
      - uses: ./.github/actions/prepare
      - run: node configs/tooling/with-pnpm.mjs run sim --seeds 20000
  cycles:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v4
      - uses: ./.github/actions/prepare
      - run: node configs/tooling/with-pnpm.mjs --filter @dbcluster/acceptance test test/long/asleep.test.ts
        env:
          DBCLUSTER_TEST_REPEAT: "15"
      - run: node configs/tooling/with-pnpm.mjs --filter @dbcluster/acceptance test test/long/failover.test.ts -t '^a database that sleeps and wakes'
        env:
          DBCLUSTER_TEST_REPEAT: "15"
