import { spawnSync } from 'node:child_process'
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { afterAll, expect, test } from '@jest/globals'

const RUN = fileURLToPath(new URL('./fixtures/runner/run.mjs', import.meta.url))
const TIERS = fileURLToPath(new URL('../../../../configs/tooling/tests/tiers.mjs', import.meta.url))
const directory = mkdtempSync(join(tmpdir(), 'dbcluster-runner-'))
afterAll(() => rmSync(directory, { recursive: true }))

const run = (minutes: number, name: string): { status: number | null; stdout: string; last: string | undefined } => {
  const env = { PATH: process.env.PATH, DBCLUSTER_TEST_SEED: '7', TRIES_FILE: join(directory, 'tries') }
  const { status, stdout } = spawnSync(process.execPath, [RUN, `${minutes}`, name], { env, encoding: 'utf8' })
  return { status, stdout, last: stdout.trimEnd().split('\n').at(-1) }
}

test('a file that the time did not allow fails the run', () => {
  const { stdout, ...end } = run(0, 'skips')
  expect(end).toEqual({ status: 1, last: '0 passed, 1 failed' })
  expect(stdout).toContain('FAILED: skips did not begin')
})

test('a skipped test without a listed reason fails the run', () => {
  const { stdout, ...end } = run(10, 'skips')
  expect(end).toEqual({ status: 1, last: '1 passed, 1 failed' })
  expect(stdout).toMatch(/^FAILED: skips skipped 1, .*\n {2}does not run$/m)
})

test('a second try has the same seed and is named, and only the failed try keeps its logs', () => {
  const { stdout, ...end } = run(10, 'fails-once')
  const lines = readFileSync(join(directory, 'tries'), 'utf8').trim().split('\n')
  const tries = lines.map((line) => ({ seed: line[0], logs: line.slice(2) }))
  const areKept = tries.map(({ logs }) => existsSync(join(logs, 'node-0.log')))
  for (const { logs } of tries) rmSync(logs, { recursive: true, force: true })
  expect(end).toEqual({ status: 0, last: '1 passed, 0 failed' })
  expect(tries.map(({ seed }) => seed)).toEqual(['7', '7'])
  expect(areKept).toEqual([true, false])
  expect(stdout).toMatch(/^SECOND TRY: fails-once /m)
  expect(stdout).toMatch(/^LOGS: test-logs\/fails-once-\d+\n {2}node-0.log: WARN the disk is slow$/m)
})

test('too many files exceed the budget of each command that runs them', async () => {
  const { budgetsOf } = (await import(TIERS)) as { budgetsOf(files: readonly object[]): { fault?: string }[] }
  const faultsOf = (length: number, tier: string): (string | undefined)[] => {
    const files = Array.from({ length }, (_, index) => ({ path: `new-${index}.test.ts`, tier, startsCluster: true }))
    return budgetsOf(files).map(({ fault }) => fault)
  }
  const fault = expect.stringMatching(/The costliest:\n\d+ s new-0\.test\.ts\n/)
  expect(faultsOf(1, 'quick')).toEqual([undefined, undefined, undefined])
  expect(faultsOf(500, 'quick')).toEqual([fault, fault, fault])
  expect(faultsOf(500, 'long')).toEqual([undefined, undefined, fault])
})
