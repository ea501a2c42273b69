import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { type BackupInfo, chooseBackup, type Logger } from '@dbcluster/protocol'
import type { BackupClock } from '../../src/backup-clock.js'
import { Backups } from '../../src/backups.js'
import type { BackupsComponents } from '../../src/backups-components.js'
import type { AboutCopy } from '../../src/catalog/backup-record.js'
import type { OwnNetwork } from '../../src/network/network-backups.js'
import type { NodeBackupsComponents } from '../../src/node-backups.js'
import { type Restorable, restorableFrom } from '../../src/restorable.js'
import { StoredSleepers } from '../../src/schedule/stored-sleepers.js'
import type { BackupStore } from '../../src/store/backup-store.js'

export const HOUR_MS = 3_600_000
export const DAY_MS = 24 * HOUR_MS
export const KEEP_MS = 30 * DAY_MS
export const HISTORY = { intervalMs: 2_000, keepMs: 7 * DAY_MS }
export const NETWORK = 'a'.repeat(32)
export const DATABASE = 'myapp_users'
export const signal = new AbortController().signal

export const logger: Logger = { error() {}, warn() {}, info() {}, debug() {}, child: () => logger }

/** The real backups of one node, with a copy each hour and a retention of 30 days. With `history`, it keeps one for 7 days. No timer runs. */
export const createBackups = (store: BackupStore, folder: string, given: Partial<BackupsComponents>): Backups => {
  const directory = mkdtempSync(join(folder, 'node-'))
  const { nowMs = Date.now, subjects = async () => [] } = given
  return new Backups(
    {
      store,
      directory,
      sleepers: new StoredSleepers(`${directory}.json`, logger),
      intervalMs: HOUR_MS,
      keepMs: KEEP_MS,
      history: given.history && HISTORY,
    },
    {
      network: () => ownNetworkOf(NETWORK),
      subjects,
      followed: { subjects, changes: () => new Map() },
      aboutSeeded: () => undefined,
      confirm: async () => undefined,
      logEndsOf: async () => [],
      dataVersionOf: async () => undefined,
      isAsleep: () => false,
      generationOf: () => undefined,
      clock: trustedClock(nowMs),
      copy: async () => undefined,
      checkCopy: async () => undefined,
      checkRoom: async () => undefined,
      stateOf: () => 'living',
      logger,
      nowMs,
      random: () => 0.5,
      ...given,
    },
  )
}

let revision = 0

/** A network whose content may have changed since the last call. */
export const ownNetworkOf = (
  id: string,
  content: OwnNetwork['content'] = () => ({ nodes: [], databases: [], keys: [] }),
): OwnNetwork => {
  revision += 1
  return { id, rank: 0, revision, content, endKeys: async () => undefined }
}

/** The clock of a network whose nodes all have this time. */
export const trustedClock = (nowMs: () => number): BackupClock => ({
  nowMs,
  reachedMs: nowMs,
  doubtMs: () => 0,
  timesOf: (machineMs) => [machineMs],
  settled: async () => undefined,
})

/** The parts of a node without replicas, for `createNodeBackups`. */
export const nodeComponentsOf = ({
  coordinator,
  ...given
}: { readonly coordinator: object } & Record<string, unknown>): NodeBackupsComponents => {
  const [none, nothing] = [() => [], () => undefined]
  return {
    coordinator: {
      ...{ databases: none, nodes: none, keys: none, record: nothing, onChanged: nothing, announceStore: nothing },
      ask: async () => ({}),
      ...coordinator,
    },
    removedReplicas: { list: none },
    history: {},
    sleeperWrites: { onDelta: nothing, lastIndexOf: nothing },
    clock: trustedClock(() => Date.now()),
    isUp: () => true,
    peerId: 'a',
    logger,
    ...given,
  } as unknown as NodeBackupsComponents
}

/** What a node says about a generation of the database. */
export const aboutOf = (generation: number): AboutCopy => ({
  database: DATABASE,
  generation,
  cluster_id: `cluster-${generation}`,
  replication_factor: 3,
  foreign_keys: true,
  rqlite_major: 8,
})

/** Writes a file that the catalog takes for a database: it reads only the schema cookie. Content 0 is a database without tables. */
export const writeContent = (file: string, content: number): void => {
  const bytes = Buffer.alloc(104)
  bytes.writeUInt32BE(content === 0 ? 0 : 1, 40)
  bytes.writeUInt32BE(content, 100)
  writeFileSync(file, bytes)
}

/** The copy that a restore takes, chosen as a node does. */
export const chooseCopy = async (
  backups: Backups,
  atMs = Number.POSITIVE_INFINITY,
  quarantined: readonly BackupInfo[] = [],
): Promise<Restorable | undefined> => {
  const { network } = backups.catalog()
  const found = restorableFrom({ stored: await backups.list(DATABASE, signal), quarantined, network })
  const chosen = chooseBackup(
    found.map(({ info }) => info),
    atMs,
  )
  return found.find(({ info }) => info === chosen)
}

/** The content of a backup, as it comes out of the store. */
export const fetchContent = async (
  backups: Backups,
  folder: string,
  copy: Restorable | undefined,
): Promise<number | undefined> => {
  if (copy?.stored === undefined) return undefined
  const file = join(folder, 'restored')
  await backups.fetch(copy.stored, file, signal)
  const content = readFileSync(file).readUInt32BE(100)
  rmSync(file)
  return content
}
