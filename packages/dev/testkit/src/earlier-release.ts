import { execFile } from 'node:child_process'
import { existsSync } from 'node:fs'
import { mkdir, mkdtemp, rename, rm } from 'node:fs/promises'
import { homedir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { withLock } from './process/with-lock.js'
import { REPOSITORY } from './repository.js'

const run = promisify(execFile)

/** Outside the repository, so that no module of today's install stands in for one of the release. */
const CACHE = join(process.env.XDG_CACHE_HOME ?? join(homedir(), '.cache'), 'dbcluster', 'releases')

/** The built programs of a release, as absolute paths. */
export interface EarlierRelease {
  readonly root: string
  readonly node: string
  readonly gateway: string
  /** The `dbcluster` command. */
  readonly command: string
  /** A module that exports the SDK's `createClient`. */
  readonly sdk: string
}

/**
 * Installs and builds a release from the history of this repository. That takes a minute; later calls find it in the user's cache.
 * @throws Error when the clone lacks the commit, or the install or build fails
 */
export const earlierRelease = async (
  commit: '01cdc4c' | 'f5d3292' | 'ef6d3d2d' | '7a77591d' | 'bc3295a3' | '715a42cc',
): Promise<EarlierRelease> => {
  const root = join(CACHE, commit)
  await mkdir(CACHE, { recursive: true })
  if (!existsSync(root)) await withLock(`${root}.lock`, () => build(commit, root))
  const program = (app: string, file = 'main.js'): string => join(root, 'apps', app, 'dist', file)
  return {
    root,
    node: program('node'),
    gateway: program('gateway'),
    command: program('cli'),
    sdk: program('cli', 'sdk.js'),
  }
}

/** Builds aside and renames, so that the cache never holds half a release. */
const build = async (commit: string, root: string): Promise<void> => {
  if (existsSync(root)) return
  const cwd = await mkdtemp(`${root}-`)
  try {
    const archive = join(cwd, 'source.tar')
    await run('git', ['archive', `--output=${archive}`, commit], { cwd: REPOSITORY }).catch((cause: unknown) => {
      throw new Error(`this clone lacks the release ${commit}: run "git fetch --unshallow"`, { cause })
    })
    await run('tar', ['-xf', archive], { cwd })
    await rm(archive)
    const pnpm = (...args: string[]) => run(process.execPath, ['configs/tooling/with-pnpm.mjs', ...args], { cwd })
    await pnpm('install', '--frozen-lockfile', '--prefer-offline', '--prod=false')
    await pnpm('turbo', 'run', 'build', '--filter=node', '--filter=gateway', '--filter=dbcluster')
    await rename(cwd, root)
  } catch (error) {
    // Another test may have built it meanwhile.
    if (!existsSync(root)) throw error
  } finally {
    await rm(cwd, { recursive: true, force: true })
  }
}
