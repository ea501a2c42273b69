/**
 * The root of the repository is named `dbcluster`, because npm installs a git URL under the name of its root. So is
 * `apps/cli`. Without this hook, `pnpm --filter dbcluster test` would run the tests of the whole repository too.
 * pnpm-lock.yaml has a checksum of this file: run `pnpm install` after a change.
 */
const updateConfig = (config) => {
  if (!config.filter?.some((filter) => /^(\.\.\.)?dbcluster(\.\.\.)?$/.test(filter))) return config
  const root = require('node:path').relative(process.cwd(), config.workspaceDir) || '.'
  return { ...config, filter: [...config.filter, `!{${root}}`] }
}

module.exports = { hooks: { updateConfig } }
