name: release

# Collects changesets in a pull request. Merging that one publishes, after the nightly checks have passed on the same commit.
on:
  push:
    branches: [main]

permissions:
  contents: read

concurrency: release

jobs:
  version:
    if: github.repository == 'dbcluster/dbcluster'
    runs-on: ubuntu-latest
    timeout-minutes: 5
    outputs:
      is-release: ${{ steps.read.outputs.is-release }}
    steps:
      - uses: actions/checkout@v4
      - id: read
        name: A release has a version without a suffix, and no changesets
        run: |
          if [[ $(jq -r .version package.json) != *-* && -z $(find .changeset -name '*.md' ! -name README.md) ]]; then
            echo is-release=true >>"$GITHUB_OUTPUT"
          fi
  nightly:
    needs: version
    if: needs.version.outputs.is-release == 'true'
    uses: ./.github/workflows/nightly.yml
  release:
    needs: [version, nightly]
    if: ${{ !cancelled() && needs.version.result == 'success' && contains(fromJSON('["success", "skipped"]'), needs.nightly.result) }}
    runs-on: ubuntu-latest
    timeout-minutes: 110
    permissions:
      contents: write
      pull-requests: write
      id-token: write
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
      - uses: ./.github/actions/prepare
        with:
          node-version: "22"
      - name: Put the pinned pnpm on the path
        run: corepack enable
      - run: .ci/run --all
      - uses: changesets/action@v1
        with:
          version: pnpm release:version
          publish: ${{ needs.nightly.result == 'success' && 'pnpm release:publish' || '' }}
        env:
          GITHUB_TOKEN: ${{ secrets.GITHUB_TOKEN }}
          NPM_TOKEN: ${{ secrets.NPM_TOKEN }}
          NPM_CONFIG_PROVENANCE: "true"
