/**
 * Remembers which sources each package was built from. turbo knows that too, but needs half a second to answer; a
 * comparison of sizes and times takes milliseconds. Any difference leaves the decision to turbo.
 */
import { createHash } from 'node:crypto'
import { existsSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { workspaceFolders } from './install.mjs'
import { MEMORY, ROOT } from './paths.mjs'

const STAMPS = new URL('built/', MEMORY)

/** With `OF_PACKAGE`, a superset of the inputs in turbo.json. */
const OF_ROOT = [
  'pnpm-lock.yaml',
  'tsconfig.base.json',
  'turbo.json',
  'configs/tooling/tsup.mjs',
  'configs/tooling/run-program.mjs',
]
const OF_PACKAGE = ['src', 'generated', 'package.json', 'tsconfig.json', 'tsup.config.ts', 'build.mjs']

/** A line for each file at or below a path. It has the time of the last status change, which no program can set back. */
const describe = (path, withTime) => {
  const stats = statSync(path, { throwIfNoEntry: false })
  if (stats?.isDirectory()) return readdirSync(path).flatMap((name) => describe(`${path}/${name}`, withTime))
  return stats === undefined ? [] : [`${path} ${stats.size} ${withTime && stats.ctimeMs}`]
}

const fingerprint = (paths, withTime = true) =>
  createHash('sha256')
    .update(paths.flatMap((path) => describe(path, withTime)).join('\n'))
    .digest('hex')

/**
 * The stamps of packages (none = all) for the sources as they are now. Call it before the build: a file that changes
 * during the build then counts as changed.
 */
export const buildStamps = (names) => {
  const folders = workspaceFolders()
  const sources = fingerprint([
    ...OF_ROOT.map((file) => join(ROOT, file)),
    ...folders.flatMap((folder) => OF_PACKAGE.map((file) => join(folder, file))),
  ])
  const packages = folders
    .map((folder) => ({ folder, name: JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')).name }))
    .filter(({ name }) => names.length === 0 || names.includes(name))
    .map(({ folder, name }) => ({
      file: new URL(name.replace('/', '+'), STAMPS),
      stamp: (outputs) => `${sources} ${outputs} ${fingerprint([join(folder, 'dist')])}`,
    }))
  // A package loads the built files of others. Their times do not count, because each run of turbo may write them again.
  const outputs = () =>
    fingerprint(
      folders.map((folder) => join(folder, 'dist')),
      false,
    )
  return {
    /** Whether neither a source nor a built file has changed since `write`. */
    areCurrent: () => {
      const built = outputs()
      const isCurrent = ({ file, stamp }) => existsSync(file) && readFileSync(file, 'utf8') === stamp(built)
      return packages.length >= names.length && packages.every(isCurrent)
    },
    write: () => {
      mkdirSync(STAMPS, { recursive: true })
      const built = outputs()
      for (const { file, stamp } of packages) writeFileSync(file, stamp(built))
    },
  }
}
