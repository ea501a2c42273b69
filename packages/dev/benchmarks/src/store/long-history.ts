import { copyFile, mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { BackupCatalog, type BackupStore, Backups, type BackupsComponents, StoredSleepers } from '@dbcluster/backup'
import type { HistoryRecord } from '@dbcluster/protocol'
import { QUIET_LOGGER } from '../quiet.js'
import { INTERVALS } from './requests.js'

const DAY_MS = 86_400_000
/** One less than a day has, so that no second image is due. */
export const WRITES = DAY_MS / INTERVALS.historyMs - 1
/** The generated log is that of the first generation, after a recovery. Its image stands for its first entry. */
const TIMELINE = { generation: 1, recovery: 1, clusterId: 'generated' } as const
/** The last write. */
export const LAST_POSITION = `${TIMELINE.generation}.${TIMELINE.recovery}.${WRITES + 1}`

const signal = new AbortController().signal

/**
 * Gives a database the past of a day with a write in each interval, as a node stores it that has just been killed: the last quarter of an
 * hour is still in packs. It repeats the database's last write on its last image, with the real writer and a clock of its own.
 * @param database its internal name. Its first generation must have ended
 */
export const generateDay = async (store: BackupStore, database: string): Promise<void> => {
  const directory = await mkdtemp(join(tmpdir(), 'dbcluster-bench-day-'))
  const file = join(directory, 'image.sqlite')
  const stored = await new BackupCatalog(store, '').listAll(signal, database)
  const image = stored.findLast(({ isFinal }) => !isFinal)
  if (image === undefined) throw new Error(`${database} has no image`)
  const { network } = image
  const { sqlite_version: sqliteVersion = '', ...record } = await new BackupCatalog(store, network).fetch(
    image,
    file,
    signal,
  )
  const beganMs = Date.now() - DAY_MS
  let [nowMs, command]: [number, HistoryRecord | undefined] = [beganMs, undefined]
  const lastIndex = (): number => 1 + (nowMs - beganMs) / INTERVALS.historyMs
  const subject = { database, ...TIMELINE, rank: 0 }
  const nothing = async (): Promise<undefined> => undefined
  const components: BackupsComponents = {
    ...{ logger: QUIET_LOGGER, nowMs: () => nowMs, random: () => 0, stateOf: () => 'living', subjects: async () => [] },
    ...{ checkCopy: async () => undefined, checkRoom: async () => undefined },
    network: () => ({
      id: network,
      rank: 0,
      content: () => ({ nodes: [], databases: [], keys: [] }),
      revision: 0,
      endKeys: nothing,
    }),
    ...{ followed: { subjects: async () => [], changes: () => new Map() }, aboutSeeded: () => undefined },
    ...{
      confirm: nothing,
      dataVersionOf: nothing,
      logEndsOf: async () => [],
      isAsleep: () => false,
      generationOf: () => 1,
    },
    clock: {
      nowMs: () => nowMs,
      reachedMs: () => nowMs,
      doubtMs: () => 0,
      timesOf: (atMs) => [atMs],
      settled: nothing,
    },
    copy: async (_, to) => {
      await copyFile(file, to)
      const { replication_factor, foreign_keys, rqlite_major } = record
      const about = { database, replication_factor, foreign_keys, rqlite_major, sqlite_version: sqliteVersion }
      const position = { recovery: TIMELINE.recovery, index: 1 }
      return { about: { ...about, generation: 1, cluster_id: TIMELINE.clusterId }, position, isImage: true }
    },
    history: {
      ...{ sqliteVersion, shipsLog: true, peersOf: () => [], labelOf: String, report: nothing, requestFill: nothing },
      ...{ ended: async () => [], confirmAsleep: async () => undefined, annotate: async (_, entries) => entries },
      removedReplicas: { readLog: async () => undefined },
      changes: () => new Map([[subject.clusterId, subject]]),
      logs: {
        hold: () => undefined,
        idleStamp: () => undefined,
        read: async (_, { afterIndex }) => {
          const entries = Array.from({ length: Math.max(0, lastIndex() - Math.max(1, afterIndex)) }, (_entry, at) => {
            const index = Math.max(1, afterIndex) + 1 + at
            return { ...(command as HistoryRecord), index, appendedAtMs: beganMs + (index - 1) * INTERVALS.historyMs }
          })
          const standing = { ...TIMELINE, isLeader: true, isAsleep: false, isComplete: true }
          return { ...standing, entries, firstIndex: 2, throughIndex: lastIndex() }
        },
      },
    },
  }
  const history = { intervalMs: INTERVALS.historyMs, keepMs: 7 * DAY_MS }
  const sleepers = new StoredSleepers(`${directory}.json`, QUIET_LOGGER)
  const backups = new Backups(
    { store, directory, history, sleepers, intervalMs: DAY_MS, keepMs: 7 * DAY_MS },
    components,
  )
  const describe = (one: HistoryRecord): [] => {
    command ??= one
    return []
  }
  await backups.historyReader.page({ network, database, backups: stored, limit: 1, describe }, signal)
  while (lastIndex() <= WRITES) {
    await backups.shipDue()
    nowMs += nowMs - beganMs < DAY_MS - INTERVALS.mergeMs ? INTERVALS.mergeMs : INTERVALS.historyMs
  }
  await backups.shipDue()
  await backups.stop()
  await rm(directory, { recursive: true })
}
