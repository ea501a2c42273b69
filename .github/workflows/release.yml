name: release

# A tag such as v0.6.0 publishes its commit, after all checks have passed on it. See "Make a release" in CONTRIBUTING.md.
# npm trusts this file by its name, and the job `publish` by its environment.
on:
  push:
    tags: ["v*"]

permissions:
  contents: read

concurrency: release

jobs:
  version:
    if: github.repository == 'dbcluster/dbcluster'
    runs-on: ubuntu-latest
    timeout-minutes: 5
    steps:
      - uses: actions/checkout@v4
      - name: The tag names the version, which has no suffix and no changesets
        run: |
          version=$(jq -r .version package.json)
          if [[ $GITHUB_REF_NAME != "v$version" || $version == *-* || -n $(find .changeset -name '*.md' ! -name README.md) ]]; then
            echo "::error::$GITHUB_REF_NAME is no release of the version $version. Run pnpm release:version, and tag that commit."
            exit 1
          fi
  checks:
    needs: version
    runs-on: ubuntu-latest
    timeout-minutes: 100
    steps:
      - uses: actions/checkout@v4
        with:
          # The upgrade tests build earlier releases from the history.
          fetch-depth: 0
      - uses: ./.github/actions/prepare
      - run: .ci/run --all
  nightly:
    needs: version
    uses: ./.github/workflows/nightly.yml
  image:
    needs: version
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
  # The tests install other projects' packages. So they run in other jobs, which cannot publish.
  publish:
    needs: [version, checks, nightly, image]
    runs-on: ubuntu-latest
    timeout-minutes: 30
    environment: npm
    permissions:
      contents: read
      id-token: write
    steps:
      - uses: actions/checkout@v4
      # Trusted publishing needs npm 11.5.1 or newer, which Node.js 24 has. npm adds the provenance by itself.
      - uses: actions/setup-node@v4
        with:
          node-version: "24"
      - run: node configs/tooling/with-pnpm.mjs install --frozen-lockfile
      - run: node configs/tooling/with-pnpm.mjs run release:publish
