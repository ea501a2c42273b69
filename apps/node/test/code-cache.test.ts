import { spawnSync } from 'node:child_process'
import {
  chmodSync,
  copyFileSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from '@jest/globals'

let home: string
beforeEach(() => {
  home = mkdtempSync(join(tmpdir(), 'dbcluster-code-cache-'))
  copyFileSync(new URL('../../../configs/tooling/run-program.mjs', import.meta.url), join(home, 'run-program.mjs'))
  const start = "import { runProgram } from './run-program.mjs'; await runProgram('app.bundle.js', import.meta)"
  writeFileSync(join(home, 'app.mjs'), start)
  mkdirSync(join(home, 'cache'))
  install('old')
})
afterEach(() => rmSync(home, { recursive: true }))

/** A program that prints a word, and requires its arguments. */
const install = (word: string, more = ''): void => {
  const code = `process.argv.slice(2).forEach((name) => require(name)); process.stdout.write('${word}')`
  writeFileSync(
    join(home, 'app.bundle.js'),
    `(async function (require) { ${code}; ${more} /* ${'-'.repeat(100_000)} */ })`,
  )
}

const run = (...args: readonly string[]): string => {
  const env = { XDG_CACHE_HOME: join(home, 'cache') }
  const { status, stdout, stderr } = spawnSync(process.execPath, [join(home, 'app.mjs'), ...args], {
    env,
    encoding: 'utf8',
  })
  expect([status, stderr]).toEqual([0, ''])
  return stdout
}

const cacheFile = (): string => {
  const folder = join(home, 'cache/dbcluster/code')
  return join(folder, ...readdirSync(folder))
}

/** Each write makes a new file. */
const rewritesCache = (...args: readonly string[]): boolean => {
  const before = statSync(cacheFile()).ino
  expect(run(...args)).toBe('old')
  return statSync(cacheFile()).ino !== before
}

test('a start uses the cache, and replaces it only if it has loaded more of the program', () => {
  run()
  expect([rewritesCache(), rewritesCache('node:os'), rewritesCache()]).toEqual([false, true, false])
  expect(readdirSync(home).sort()).toEqual(['app.bundle.js', 'app.mjs', 'cache', 'run-program.mjs'])
})

test('the first long run adds the code that it has compiled, and no later run replaces that cache', () => {
  install('old', 'if (process.argv[2]) { process.uptime = () => 60; setImmediate(() => [1, 2].map((n) => n + 1)) }')
  run()
  const { size } = statSync(cacheFile())
  run('node:os')
  expect(statSync(cacheFile()).size).toBeGreaterThan(size)
  expect([rewritesCache('node:os', 'node:path'), rewritesCache()]).toEqual([false, false])
})

test('a changed program of the same length does not run the cached code', () => {
  run()
  install('new')
  expect(run()).toBe('new')
})

test.each<readonly [string, (file: string) => void]>([
  ['is damaged', (file) => writeFileSync(file, readFileSync(file).fill(0xff, 100))],
  ['is empty', (file) => writeFileSync(file, '')],
  ['other users can write', (file) => chmodSync(file, 0o666)],
])('a cache that %s is replaced', (_, spoil) => {
  run()
  spoil(cacheFile())
  expect(rewritesCache()).toBe(true)
})

test('a program starts where no cache can be written', () => {
  writeFileSync(join(home, 'cache/dbcluster'), 'not a directory')
  expect(run()).toBe('old')
  rmSync(join(home, 'cache'), { recursive: true })
  expect(run()).toBe('old')
  expect(readdirSync(home)).not.toContain('cache')
})
