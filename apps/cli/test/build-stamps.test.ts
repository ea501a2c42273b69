import { cpSync, mkdirSync, mkdtempSync, rmSync, statSync, utimesSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { afterEach, beforeEach, expect, test } from '@jest/globals'

interface Stamps {
  areCurrent(): boolean
  write(): void
}

let clone = ''
let stampsOf: (names: readonly string[]) => Stamps

const write = (file: string, text: string): void => {
  mkdirSync(dirname(join(clone, file)), { recursive: true })
  writeFileSync(join(clone, file), text)
}

// The scripts find the repository from their own place, so each test has a small one with a copy of them.
beforeEach(async () => {
  clone = mkdtempSync(join(tmpdir(), 'dbcluster-stamps-'))
  const bootstrap = join(clone, 'configs/tooling/bootstrap')
  cpSync(new URL('../../../configs/tooling/bootstrap', import.meta.url), bootstrap, { recursive: true })
  write('apps/cli/package.json', '{"name":"dbcluster"}')
  write('apps/cli/dist/main.js', 'built')
  write('packages/sql/package.json', '{"name":"@dbcluster/sql"}')
  write('packages/sql/src/deep/a.ts', 'one')
  stampsOf = (await import(join(bootstrap, 'build-stamps.mjs'))).buildStamps
  stampsOf(['dbcluster']).write()
})
afterEach(() => rmSync(clone, { recursive: true, force: true }))

test('a built package stays current when a test or a page changes; another package is not', () => {
  write('packages/sql/test/a.test.ts', 'new')
  write('packages/sql/README.md', 'new')
  expect(stampsOf(['dbcluster']).areCurrent()).toBe(true)
  expect(stampsOf(['dbcluster', '@dbcluster/sql']).areCurrent()).toBe(false)
  expect(stampsOf(['misspelt']).areCurrent()).toBe(false)
})

test.each([
  ['a source of another package changes', () => write('packages/sql/src/deep/a.ts', 'three')],
  ['a source is added', () => write('apps/cli/src/b.ts', '')],
  ['a source is deleted', () => rmSync(join(clone, 'packages/sql/src/deep/a.ts'))],
  ['the lockfile changes', () => write('pnpm-lock.yaml', 'new')],
  ['a built file is deleted', () => rmSync(join(clone, 'apps/cli/dist/main.js'))],
])('it is built again when %s', (_, change) => {
  change()
  expect(stampsOf(['dbcluster']).areCurrent()).toBe(false)
})

test('it is built again when a source changes, but keeps its size and its time', () => {
  const file = join(clone, 'packages/sql/src/deep/a.ts')
  const { ctimeMs, mtime } = statSync(file)
  // The clock of the file system moves in steps of some milliseconds.
  do {
    writeFileSync(file, 'two')
    utimesSync(file, mtime, mtime)
  } while (statSync(file).ctimeMs === ctimeMs)
  expect(stampsOf(['dbcluster']).areCurrent()).toBe(false)
})

test('a source that changes during the build is built next time', () => {
  const stamps = stampsOf(['dbcluster'])
  write('packages/sql/src/deep/a.ts', 'three')
  stamps.write()
  expect(stampsOf(['dbcluster']).areCurrent()).toBe(false)
})
