import { type DatabaseRecord, type Logger, type ReplicaState, sharedLogName } from '@dbcluster/protocol'
import { expect, test } from '@jest/globals'
import { isImageDue, NO_GROWTH } from '../src/history/write/image-plan.js'
import { BackupKeeper } from '../src/schedule/backup-keeper.js'
import { MetadataFollower } from '../src/schedule/metadata-follower.js'

const recordOf = (number: number, state: Pick<ReplicaState, 'status' | 'run'>, generation = 1): DatabaseRecord => {
  const clusterId = `${generation}${number}`.padStart(32, '0')
  const replicas = [{ peerId: 'a', raftId: 'a', host: 'h', httpPort: 1, raftPort: 2 }]
  const ballot = { round: 1, proposer: 'a' }
  return {
    kind: 'database',
    name: `app_${number}`,
    decree: { generation, ballot, clusterId, replicationFactor: 1, foreignKeys: true, rqliteMajor: 8, replicas },
    established: true,
    deleted: false,
    replicas: { a: { value: { clusterId, ...state }, clock: {} } },
    clock: {},
  }
}

const ASLEEP = { status: 'stopped', run: 1 } as const

const followed = async (count: number) => {
  const work = { scans: 0, copied: [] as string[], nowMs: 0 }
  const follower = new MetadataFollower('a', () => {
    work.scans += 1
    return Array.from({ length: count }, (_, number) => recordOf(number, ASLEEP))
  })
  const nothing = (): void => undefined
  const logger: Logger = { error: nothing, warn: nothing, info: nothing, debug: nothing, child: () => logger }
  const keeper = new BackupKeeper(
    { intervalMs: 60_000 },
    {
      subjects: async () => [],
      changes: () => follower.takeChanges(),
      sleepers: { take: () => undefined, save: async () => undefined },
      backUp: async ({ database, generation, rest }) => {
        work.copied.push(`${database}/${generation}`)
        return { rest, currentAtMs: work.nowMs }
      },
      logger,
      nowMs: () => work.nowMs,
      random: () => 0,
    },
  )
  /** What is copied after these changes, an hour later. */
  const after = async (...records: readonly DatabaseRecord[]): Promise<readonly string[]> => {
    for (const record of records) follower.onChange({ type: 'recordChanged', record })
    work.nowMs += 3_600_000
    await keeper.look()
    return work.copied.splice(0)
  }
  expect(await after()).toHaveLength(count)
  return { follower, work, after }
}

test('the schedule reads all databases once, and then only those that change', async () => {
  const { work, after } = await followed(500)
  expect(await after()).toEqual([])
  expect(await after(recordOf(7, { status: 'active', run: 2 }))).toEqual(['app_7/1'])
  expect(await after()).toEqual(['app_7/1'])
  expect(await after(recordOf(7, { status: 'stopped', run: 2 }))).toEqual(['app_7/1'])
  expect(await after()).toEqual([])
  expect(work.scans).toBe(1)
})

test('a damaged replica makes one image due, if writes follow the last one', () => {
  const record = recordOf(0, { status: 'active', run: 2 })
  let nowMs = 10
  const follower = new MetadataFollower(
    'a',
    () => [record],
    () => nowMs,
  )
  follower.takeChanges()
  const b = {
    value: { clusterId: record.decree.clusterId, status: 'lost', damage: 'a flipped bit' },
    clock: {},
  } as const
  for (nowMs of [20, 30])
    follower.onChange({ type: 'recordChanged', record: { ...record, replicas: { ...record.replicas, b } } })
  const subject = follower.takeChanges().get(record.decree.clusterId) ?? {}
  const rules = { source: { sqliteVersion: '3' }, settingsIntervalMs: 0, nowMs: () => nowMs }
  const isDue = (takenAtMs: number, writes: number): boolean =>
    isImageDue(
      { id: '', takenAtMs, settings: '', sqliteVersion: '3', fileBytes: 0, growth: { ...NO_GROWTH, writes } },
      subject,
      rules,
    )
  expect([isDue(15, 1), isDue(15, 0), isDue(25, 1)]).toEqual([true, false, false])
})

test('a database that was deleted or replaced leaves the schedule', async () => {
  const { after } = await followed(2)
  const awake = { status: 'active', run: 2 } as const
  await after(recordOf(0, awake), recordOf(1, awake))
  expect(await after({ ...recordOf(0, awake), deleted: true }, recordOf(1, awake, 2))).toEqual(['app_1/2'])
})

test('the record of the network is outdated by all changes but the reports of replicas', async () => {
  const { follower } = await followed(1)
  const outdates = (record?: DatabaseRecord): boolean => {
    const before = follower.revision
    follower.onChange(record === undefined ? { type: 'rosterChanged' } : { type: 'recordChanged', record })
    return follower.revision !== before
  }
  expect(outdates(recordOf(0, { status: 'active', run: 2 }))).toBe(false)
  expect(outdates(recordOf(1, ASLEEP))).toBe(true)
  expect(outdates({ ...recordOf(0, ASLEEP), deleted: true })).toBe(true)
  expect(outdates()).toBe(true)
})

test('a shared log gets no backup, and does not change the record of the network', () => {
  const follower = new MetadataFollower('a', () => [])
  follower.takeChanges()
  const { revision } = follower
  follower.onChange({ type: 'recordChanged', record: { ...recordOf(1, ASLEEP), name: sharedLogName(['a']) } })
  expect([follower.takeChanges().size, follower.revision]).toEqual([0, revision])
})
