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
  image:
    needs: version
    if: needs.version.outputs.is-release == 'true'
    strategy:
      matrix:
        # The build runs the checks of rqlited, which depend on time. So each processor has its own runner, and none is emulated.
        include:
          - { processor: x64, runner: ubuntu-24.04 }
          - { processor: arm64, runner: ubuntu-24.04-arm }
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: "24"
      - run: npm run pack:dbcluster && tar -xzf dist/dbcluster.tgz -C dist
      - run: docker build -t dbcluster dist/package
      - name: Start three nodes and a gateway
        working-directory: dist/package
        run: |
          docker run --rm dbcluster dbcluster keys secret >.env
          docker compose up --wait --wait-timeout 300
          docker compose exec node1 dbcluster db create myapp_first
      - shell: bash
        run: docker save dbcluster | gzip >dist/image.tar.gz
      - uses: actions/upload-artifact@v4
        with:
          name: image-${{ matrix.processor }}
          path: dist/image.tar.gz
  release:
    needs: [version, nightly, image]
    if: ${{ !cancelled() && needs.version.result == 'success' && contains(fromJSON('["success", "skipped"]'), needs.nightly.result) && contains(fromJSON('["success", "skipped"]'), needs.image.result) }}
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
