/**
 * The package.json of the root describes the package `dbcluster`, because npm installs a git URL by it. These hooks adapt
 * it for pnpm, for which the package is `apps/cli`.
 * pnpm-lock.yaml has a checksum of this file: run `pnpm install` after a change.
 */
const { relative } = require('node:path')

/** Without this, `pnpm --filter dbcluster test` would run the tests of the whole repository too. */
const updateConfig = (config) => {
  if (!config.filter?.some((filter) => /^(\.\.\.)?dbcluster(\.\.\.)?$/.test(filter))) return config
  return { ...config, filter: [...config.filter, `!{${relative(process.cwd(), config.workspaceDir) || '.'}}`] }
}

/**
 * npm would install `devDependencies` before it builds from a git URL: hundreds of packages, without a lockfile. So the
 * root lists its tools under another key. `pnpm deploy` would put the root's optional rqlited into every folder.
 */
const readPackage = (manifest) =>
  manifest.name === 'dbcluster' && manifest.private
    ? { ...manifest, devDependencies: manifest.pnpmDevDependencies, optionalDependencies: {} }
    : manifest

module.exports = { hooks: { updateConfig, readPackage } }
