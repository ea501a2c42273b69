import { DbClusterError, type Operation } from '@dbcluster/protocol'
import { afterEach, beforeEach, expect, jest, test } from '@jest/globals'
import { restoreAll } from '../src/commands/backup/restore-all.js'
import type { OperatorLine } from '../src/connection/operator-line.js'

let errors: string
beforeEach(() => {
  errors = ''
  jest.spyOn(process.stdout, 'write').mockReturnValue(true)
  jest.spyOn(process.stderr, 'write').mockImplementation((text) => {
    errors += String(text)
    return true
  })
})
afterEach(() => void jest.restoreAllMocks())

interface Lost {
  readonly names: readonly string[]
  readonly restored?: readonly string[]
  readonly requested?: readonly string[]
  readonly jobs?: readonly object[]
  /** The errors of the first restores. */
  readonly errors?: DbClusterError['code'][]
}

const run = async ({ names, restored = [], requested = [], jobs = [], errors: codes = [] }: Lost) => {
  const begun: { name: string; job: string | undefined; wake: boolean | undefined }[] = []
  const released: string[] = []
  let [running, most] = [0, 0]
  const factor = { replication_factor: 3 }
  const databases = names.map((database) => ({
    database,
    ...factor,
    ...(restored.includes(database) && { restored: factor }),
  }))
  const ask = async (operation: Operation, app: string): Promise<object> => {
    if (operation.op === 'reservations') released.push(...(operation.release ?? []))
    if (operation.op !== 'restore') return { databases, reserved: true, requested, jobs, tables: ['t'], ...factor }
    const code = codes.shift()
    if (code !== undefined) throw new DbClusterError(code, code)
    begun.push({ name: `${app}_${operation.database}`, job: operation.job, wake: operation.wake })
    most = Math.max(most, ++running)
    await new Promise(setImmediate)
    running -= 1
    return { transfer: 't', phase: 'done', bytes: null }
  }
  const isComplete = await restoreAll({ ask } as unknown as OperatorLine, {})
  return { isComplete, begun, most, released }
}

test.each([
  [1, 4],
  [10, 8],
])('10,000 databases of %i apps are restored %i at once, the requested one first', async (apps, atOnce) => {
  const names = Array.from({ length: 10_000 }, (_, at) => `app${at % apps}_d${at}`)
  const { isComplete, begun, most } = await run({ names, requested: ['other_d', 'app0_d9990'] })
  expect([isComplete, most, begun[0]?.name]).toEqual([true, atOnce, 'app0_d9990'])
  expect(begun.map(({ name }) => name).sort()).toEqual(names.sort())
})

test('a database that is not from the backup fails the command', async () => {
  expect(await run({ names: ['app_a'], errors: ['CONFLICT'] })).toMatchObject({
    isComplete: false,
    released: ['app_a'],
  })
  expect(errors).toContain('--replace')
})

test('a database that cannot be restored stays reserved', async () => {
  expect(await run({ names: ['app_a'], errors: ['BACKUP_NOT_FOUND'] })).toMatchObject({
    isComplete: false,
    released: [],
  })
  expect(errors).toContain('backup release')
})

test('a second run skips what is restored, and follows the job that the first one has left', async () => {
  const job = 'a'.repeat(32)
  const jobs = [{ job, kind: 'restore', app: 'app', database: 'b', source: 'b' }]
  expect(await run({ names: ['app_a', 'app_b'], restored: ['app_a'], jobs })).toMatchObject({
    isComplete: true,
    begun: [{ name: 'app_b', job }],
  })
})

test('a restore waits for a slot that another job holds', async () => {
  expect(await run({ names: ['app_a'], errors: ['CONCURRENCY_LIMITED'] })).toMatchObject({ isComplete: true })
})

test('the databases stay asleep', async () => {
  expect((await run({ names: ['app_a'] })).begun).toMatchObject([{ wake: false }])
})
