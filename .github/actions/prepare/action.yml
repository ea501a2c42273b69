name: prepare
description: Installs Node.js, the dependencies, and the official rqlite that production uses.

inputs:
  node-version:
    description: The version of Node.js.
    default: "24"

runs:
  using: composite
  steps:
    - uses: actions/setup-node@v4
      with:
        node-version: ${{ inputs.node-version }}
    # The command installs and builds itself first. The embedded rqlited is for development only.
    - name: Install rqlite
      shell: bash
      run: |
        node configs/tooling/dbcluster.mjs rqlite install --to "$RUNNER_TEMP/rqlited"
        echo "DBCLUSTER_RQLITED=$RUNNER_TEMP/rqlited" >>"$GITHUB_ENV"
