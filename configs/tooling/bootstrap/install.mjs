import { createHash } from 'node:crypto'
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { MEMORY, ROOT } from './paths.mjs'
import { runQuietly } from './run-command.mjs'
import { say } from './say.mjs'

const STAMP = new URL('installed', MEMORY)

/** The folders of all packages and apps. */
export const workspaceFolders = () =>
  ['packages', 'packages/dev', 'apps']
    .map((group) => join(ROOT, group))
    .filter((group) => existsSync(group))
    .flatMap((group) => readdirSync(group).map((name) => join(group, name)))
    .filter((folder) => existsSync(join(folder, 'package.json')))

/** What an install depends on, in one line. */
const fingerprint = () => {
  const hash = createHash('sha256')
  const manifests = workspaceFolders().map((folder) => join(folder, 'package.json'))
  for (const file of ['pnpm-lock.yaml', 'pnpm-workspace.yaml', 'package.json', ...manifests])
    hash.update(readFileSync(file.startsWith(ROOT) ? file : join(ROOT, file)))
  return `${hash.digest('hex')} ${process.platform}-${process.arch}`
}

const isInstalled = () =>
  existsSync(STAMP) &&
  readFileSync(STAMP, 'utf8') === fingerprint() &&
  ['.pnpm', '.bin'].every((name) => existsSync(join(ROOT, 'node_modules', name))) &&
  workspaceFolders().every((folder) => existsSync(join(folder, 'node_modules')))

/** Counts on one line of a terminal; a log gets nothing. */
const showProgress = (line) => {
  const [, all, added] = /^Progress: resolved (\d+), .* added (\d+)/.exec(line) ?? []
  if (!process.stderr.isTTY || added === undefined) return
  process.stderr.write(line.endsWith('done') ? '\r\x1b[K' : `\r         ${added} of ${all} packages`)
}

/** Installs the dependencies as the lockfile has them, unless that is what is there. Resolves to an exit code. */
export const ensureInstalled = async (env) => {
  if (isInstalled()) return 0
  // An interrupted install leaves all folders, but not all packages in them.
  rmSync(STAMP, { force: true })
  say('installing dependencies, which takes a minute or two the first time')
  const args = ['install', '--frozen-lockfile', '--prod=false', '--reporter=append-only']
  const code = await runQuietly('pnpm', args, { env, onLine: showProgress })
  if (code !== 0) return code
  mkdirSync(MEMORY, { recursive: true })
  writeFileSync(STAMP, fingerprint())
  return 0
}
