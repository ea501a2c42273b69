/** Runs programs in the repository, and lists and packs its packages. */
import { spawnSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join, relative } from 'node:path'
import { workspaceFolders } from './bootstrap/install.mjs'
import { ROOT } from './bootstrap/paths.mjs'

/** Runs a program to its end and returns what became of it, whatever that is. */
export const attempt = (command, args, options = {}) => {
  const { timeoutMs = 300_000, ...rest } = options
  return spawnSync(command, args, {
    cwd: ROOT,
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'pipe'],
    timeout: timeoutMs,
    maxBuffer: 64 * 1024 * 1024,
    ...rest,
  })
}

/** Runs a program to its end and returns what it printed. Throws with both streams when it fails. */
export const run = (command, args, options) => {
  const result = attempt(command, args, options)
  if (result.error !== undefined || result.status !== 0) {
    const why = result.error?.message ?? `exit code ${result.status ?? result.signal}`
    throw new Error(`${command} ${args.join(' ')}: ${why}\n${result.stdout ?? ''}${result.stderr ?? ''}`.trim())
  }
  return result.stdout
}

/** The pnpm that started this script, or else the pinned one. */
const pnpmScript = () => {
  const started = process.env.npm_execpath ?? ''
  return /pnpm[^/\\]*\.c?js$/.test(started) ? started : join(ROOT, 'configs/tooling/with-pnpm.mjs')
}

/** Runs pnpm as {@link run} does. */
export const pnpm = (args, options) => run(process.execPath, [pnpmScript(), ...args], options)

/** Runs pnpm for an answer that may be in its output though it fails: `{ status, stdout, stderr, error }`. */
export const attemptPnpm = (args, options) => attempt(process.execPath, [pnpmScript(), ...args], options)

/** All packages and apps, each with its folder and package.json. */
export const workspacePackages = () =>
  workspaceFolders().map((path) => ({
    folder: relative(ROOT, path),
    path,
    manifest: JSON.parse(readFileSync(join(path, 'package.json'), 'utf8')),
  }))

/** Packs one package as it would be published; returns the tarball's path. */
export const pack = (folder, into) => {
  const printed = pnpm(['-C', join(ROOT, folder), 'pack', '--json', '--pack-destination', into])
  return JSON.parse(printed.slice(printed.indexOf('{'))).filename
}
