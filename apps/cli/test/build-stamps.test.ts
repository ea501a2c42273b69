import { spawn } from 'node:child_process'
import { once } from 'node:events'
import {
  chmodSync,
  cpSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals'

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
  write('packages/sql/dist/index.js', 'built')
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
  ['a built file of another package is deleted', () => rmSync(join(clone, 'packages/sql/dist/index.js'))],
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

describe('the first start', () => {
  /** Stands in for pnpm and turbo. After a signal, pnpm fails and turbo exits with 0. It sends the signal itself if `STOP` names its step. */
  const standIn = (step: string, work: string): string => `#!/bin/sh
echo ${step} >> steps
${step === 'install' ? 'mkdir -p node_modules/.pnpm apps/cli/node_modules packages/sql/node_modules' : ''}
trap 'echo " Tasks:    1 successful, 4 total"; exit ${step === 'install' ? 130 : 0}' INT TERM
case "$STOP" in
  "${step} by Ctrl-C") kill -INT $PPID $$ ;;
  "${step} by a process manager") kill -TERM $PPID; while :; do sleep 0.01; done ;;
  "${step} alone") kill -INT $$ ;;
esac
${work}
`
  /** @returns the exit code, and the steps that have run */
  const start = async (STOP = ''): Promise<[number, string]> => {
    write('steps', '')
    const env = { PATH: `${join(clone, 'node_modules/.bin')}:${process.env.PATH}`, STOP }
    const [code] = await once(spawn(process.execPath, ['start.mjs'], { cwd: clone, env, stdio: 'ignore' }), 'exit')
    return [code, readFileSync(join(clone, 'steps'), 'utf8').trim().replace('\n', ' ')]
  }

  beforeEach(() => {
    for (const file of ['pnpm-lock.yaml', 'pnpm-workspace.yaml', 'package.json']) write(file, '{}')
    write('node_modules/.bin/pnpm', standIn('install', ''))
    write('node_modules/.bin/turbo', standIn('build', 'echo " Tasks:    4 successful, 4 total"'))
    for (const name of ['pnpm', 'turbo']) chmodSync(join(clone, 'node_modules/.bin', name), 0o755)
    write(
      'start.mjs',
      `import { build } from './configs/tooling/bootstrap/build.mjs'
      import { ensureInstalled } from './configs/tooling/bootstrap/install.mjs'
      process.exitCode = (await ensureInstalled(process.env)) || (await build(['dbcluster'], process.env))`,
    )
  })

  test.each([
    ['install by Ctrl-C', [130], 'install build'],
    // On a busy machine, Node.js can report the child's exit before its own signal. Turbo's count then fails the build.
    ['build by Ctrl-C', [130, 1], 'build'],
    ['build by a process manager', [143], 'build'],
    ['build alone', [1], 'build'],
  ])('fails after a stop of the %s, and the next start continues there', async (stop, codes, steps) => {
    expect(codes).toContain((await start(stop))[0])
    expect(await start()).toEqual([0, steps])
  })

  test('is not repeated, except for a deleted install until its repair has finished', async () => {
    await start()
    expect(await start()).toEqual([0, ''])
    rmSync(join(clone, 'node_modules/.pnpm'), { recursive: true })
    expect(await start('install by Ctrl-C')).toEqual([130, 'install'])
    expect(await start()).toEqual([0, 'install'])
  })
})
