import type { Logger } from '@dbcluster/protocol'
import { expect, jest, test } from '@jest/globals'
import { BackupKeeper } from '../src/schedule/backup-keeper.js'
import type { LastBackup, Subject } from '../src/schedule/backup-plan.js'

const MINUTE_MS = 60_000

const createKeeper = (
  subjects: Subject[],
  backUp: (subject: Subject) => LastBackup | undefined | Promise<LastBackup>,
) => {
  const clock = { nowMs: 1_000_000 }
  const lines: string[] = []
  const log = (message: string): void => void lines.push(message)
  const logger: Logger = { error: log, warn: log, info: log, debug: log, child: () => logger }
  const keeper = new BackupKeeper(
    { intervalMs: 60 * MINUTE_MS },
    {
      subjects: async () => subjects,
      changes: () => new Map(),
      sleepers: { take: () => undefined, save: async () => undefined },
      backUp: async (subject) => backUp(subject),
      logger,
      nowMs: () => clock.nowMs,
      random: () => 0.5,
    },
  )
  return { keeper, clock, lines }
}

const awake = (database: string): Subject => ({ database, generation: 1, clusterId: `cluster of ${database}`, rank: 0 })
const asleep = (database: string): Subject => ({ ...awake(database), rest: 1 })
const copyOf = ({ rest }: Subject, currentAtMs: number): LastBackup => ({ rest, currentAtMs })

test('each sleeping database is copied once, and again when it has been awake', async () => {
  const subjects = ['a_1', 'a_2', 'a_3'].map(asleep)
  const copied: string[] = []
  const { keeper, clock } = createKeeper(subjects, (subject) => {
    copied.push(subject.database)
    return copyOf(subject, clock.nowMs)
  })
  await keeper.look()
  clock.nowMs += 600 * MINUTE_MS
  await keeper.look()
  expect(copied).toEqual(['a_1', 'a_2', 'a_3'])
  subjects[1] = { ...asleep('a_2'), rest: 2 }
  await keeper.look()
  expect(copied).toEqual(['a_1', 'a_2', 'a_3', 'a_2'])
  expect(keeper.status()).toEqual({ failing: 0, failures: 0, lateMs: 0 })
})

test('a backup that fails is logged and retried, while other databases are backed up', async () => {
  const copied: string[] = []
  let isBroken = true
  const { keeper, clock, lines } = createKeeper([asleep('a_1'), asleep('a_2')], (subject) => {
    if (isBroken && subject.database === 'a_1') throw new Error('no space left')
    copied.push(subject.database)
    return copyOf(subject, clock.nowMs)
  })
  await keeper.look()
  expect(copied).toEqual(['a_2'])
  expect(lines).toEqual(['A backup failed; it is tried again'])
  clock.nowMs += 10 * MINUTE_MS
  expect(keeper.status()).toEqual({ failing: 1, failures: 1, lateMs: 10 * MINUTE_MS })
  isBroken = false
  await keeper.look()
  expect(copied).toEqual(['a_2', 'a_1'])
  expect(keeper.status()).toEqual({ failing: 0, failures: 1, lateMs: 0 })
})

test('a database that another node has to copy is looked at now and then, and never late', async () => {
  let looks = 0
  const { keeper, clock } = createKeeper([awake('a_1')], () => {
    looks += 1
    return undefined
  })
  for (let minute = 0; minute < 10; minute += 1) {
    await keeper.look()
    expect(keeper.status().lateMs).toBe(0)
    clock.nowMs += MINUTE_MS
  }
  expect(looks).toBe(10)
})

test('what is left of a deleted database is copied once, beside the new one of that name', async () => {
  const ended: Subject = { ...awake('a_1'), clusterId: 'the cluster before', rest: 'ended' }
  const copied: unknown[] = []
  const { keeper, clock } = createKeeper([ended, awake('a_1')], (subject) => {
    copied.push(subject.rest)
    return copyOf(subject, clock.nowMs)
  })
  await keeper.look()
  clock.nowMs += 61 * MINUTE_MS
  await keeper.look()
  expect(copied).toEqual(['ended', undefined, undefined])
})

const record = (rest: number, rank: number): Subject => ({ ...awake('(network)'), rest, rank, isUrgent: true })

test('the second node stores the record of the network a minute after its first change, however many follow', async () => {
  const subjects = [record(0, 1)]
  const stored: unknown[] = []
  const { keeper, clock } = createKeeper(subjects, (subject) => {
    stored.push(subject.rest)
    return copyOf(subject, clock.nowMs)
  })
  for (let change = 0; change <= 6; change += 1) {
    subjects[0] = record(change, 1)
    await keeper.look()
    clock.nowMs += 10_000
  }
  expect(stored).toEqual([6])
})

test('the record of the network does not wait for the copy of a database', async () => {
  jest.useFakeTimers()
  const subjects = [record(0, 0), asleep('a_large')]
  const stored: unknown[] = []
  let finish = (): void => undefined
  const { keeper, clock } = createKeeper(subjects, async (subject) => {
    if (subject.isUrgent) stored.push(subject.rest)
    else await new Promise<void>((resolve) => (finish = resolve))
    return copyOf(subject, clock.nowMs)
  })
  const looking = keeper.look()
  await jest.advanceTimersByTimeAsync(0)
  subjects[0] = record(1, 0)
  clock.nowMs += MINUTE_MS
  await jest.advanceTimersByTimeAsync(MINUTE_MS)
  jest.useRealTimers()
  expect(stored).toEqual([0, 1])
  finish()
  await looking
})

test('after the clock was set back by 40 days, the next copy is due in its interval', async () => {
  let copies = 0
  const { keeper, clock } = createKeeper([awake('a_1')], (subject) => {
    copies += 1
    return copyOf(subject, clock.nowMs)
  })
  for (const minutes of [40 * 24 * 60, -40 * 24 * 60, 60]) {
    clock.nowMs += minutes * MINUTE_MS
    await keeper.look()
  }
  expect(copies).toBe(2)
})
