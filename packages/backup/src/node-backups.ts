import { dirname, join } from 'node:path'
import { monotonicMs } from '@dbcluster/base'
import { effectiveReplicas, settingValuesOf } from '@dbcluster/metadata'
import {
  type CopyPosition,
  type DatabaseRecord,
  lifeIdOf,
  lifeOf,
  nodeLabel,
  type SettingValues,
} from '@dbcluster/protocol'
import { Backups } from './backups.js'
import type { BackupsComponents, BackupsInit, CopiedDatabase } from './backups-components.js'
import type { AboutCopy } from './catalog/backup-record.js'
import { EncryptedStore } from './encryption/encrypted-store.js'
import type { HistoryComponents } from './history/write/components.js'
import type { HistorySource } from './history/write/context.js'
import { withWrittenSleepers } from './history/write/written-logs.js'
import { type NetworkRecords, ownNetwork } from './network/own-network.js'
import { openBackupStore, readBackupKeys, type StoreComponents, type StoreSettings } from './open-store.js'
import type { Subject } from './schedule/backup-plan.js'
import { type MetadataChange, MetadataFollower } from './schedule/metadata-follower.js'
import { StoredSleepers } from './schedule/stored-sleepers.js'
import { beganEmpty, isAsleep, subjectsOf } from './schedule/subjects-of.js'
import { type SleeperWrites, WrittenSleepers } from './schedule/written-sleepers.js'
import { KnownStore } from './store/known-store.js'
import { recallStore } from './store/store-identity.js'
import { earlierEntriesOf } from './upgrader.js'

/** A share can be unmounted at any moment. A bucket cannot, and each request to it has a price. */
const BUCKET_TRUST_MS = 60_000
const DIRECTORY_KEYS_TRUST_MS = 1_000

/** The settings of a node's backups. */
export interface NodeBackupsInit extends Pick<BackupsInit, 'intervalMs' | 'keepMs' | 'history'> {
  readonly store: StoreSettings
  /** Absent: the node encrypts nothing. `isStrict` is that of `EncryptionInit`. */
  readonly encryption?: { readonly keyFile: string; readonly isStrict?: boolean | undefined } | undefined
  /** The node's data directory. Copies wait in its folder `backups` until they are stored. */
  readonly dataDir: string
}

/** What the node knows of its network. */
interface Coordinator extends Omit<NetworkRecords, 'ask'> {
  /** Puts the id of the store into this node's record. */
  announceStore(id: string): void
  onChanged(listener: (change: MetadataChange) => void): unknown
  /** Revokes or narrows a key that has returned with a disk. */
  ask(request: { readonly kind: 'putKey'; readonly id: string; readonly without?: string }): Promise<unknown>
}

/** A replica whose database was deleted or replaced. */
interface RemovedReplica {
  readonly name: string
  readonly clusterId: string
  readonly generation: number
  readonly removedAtMs: number
  readonly rank: number
  readonly position?: CopyPosition | undefined
  readonly settings?: SettingValues | undefined
  readonly foreignKeys?: boolean | undefined
  readonly beganEmpty?: boolean | undefined
  /** Path of its SQLite file. */
  readonly file: string
  readonly bytes: number
}

/** The parts of a node that its backups use. */
export interface NodeBackupsComponents
  extends StoreComponents,
    Pick<BackupsComponents, 'checkRoom' | 'confirm' | 'dataVersionOf' | 'logEndsOf' | 'clock'> {
  readonly coordinator: Coordinator
  readonly confirmAsleep: HistorySource['confirmAsleep']
  /**
   * Copies a database. Resolves to undefined if the replica on this node may lack something. With `asImage`, the copy of an awake
   * database is exactly the state at its position, and the result says `isImage`. That of a sleeping one always is.
   */
  copyWhole(
    database: string,
    options: { readonly to: string; readonly signal: AbortSignal; readonly asImage?: boolean },
  ): Promise<
    | { readonly asleepSinceRun?: number; readonly position?: CopyPosition | undefined; readonly isImage?: boolean }
    | undefined
  >
  readonly copies: {
    checkCopy(file: string, options: { readonly signal: AbortSignal }): Promise<void>
    copyDatabase(from: string, to: string, options: { readonly signal: AbortSignal }): Promise<unknown>
  }
  readonly removedReplicas: {
    list(): Promise<readonly RemovedReplica[]>
    verify(file: string, signal: AbortSignal): Promise<boolean>
  }
  readonly peerId: string
  /** Whether another member answers its health checks. */
  isUp(peerId: string): boolean
  readonly history: HistoryComponents
  readonly sleeperWrites: SleeperWrites
}

/** Opens the store, and connects {@link Backups} to a node. @throws DbClusterError `KEY_MISSING`, `KEY_INVALID` */
export const createNodeBackups = async (
  { dataDir, store, encryption, intervalMs, keepMs, history }: NodeBackupsInit,
  components: NodeBackupsComponents,
): Promise<Backups> => {
  const { coordinator, copies, removedReplicas, checkRoom, confirm, dataVersionOf, logEndsOf, clock, peerId, logger } =
    components
  const ended = async (): Promise<readonly Subject[]> =>
    (await removedReplicas.list()).map((replica) => subjectOfRemoved(replica, coordinator.record(replica.name)))
  const follower = new MetadataFollower(peerId, () => coordinator.databases(''))
  const written = new WrittenSleepers(components.sleeperWrites, monotonicMs)
  follower.follow(written)
  coordinator.onChanged((change) => follower.onChange(change))
  const version = { sqlite_version: components.history.sqliteVersion }
  const opened = await openBackupStore(store, components)
  const keys = encryption && (await readBackupKeys(encryption.keyFile, components))
  const isSameStore = (await recallStore(dataDir, opened.place).catch(() => undefined)) !== undefined
  const encrypted = new EncryptedStore(opened, {
    keys,
    earlier: await earlierEntriesOf(dataDir, { hasKey: keys !== undefined, isSameStore }),
    isStrict: encryption?.isStrict,
    trustMs: 'directory' in store ? DIRECTORY_KEYS_TRUST_MS : BUCKET_TRUST_MS,
  })
  const known = new KnownStore(encrypted, {
    dataDir,
    trustMs: 'directory' in store ? 0 : BUCKET_TRUST_MS,
    idsOfPeers: () => storesOfPeers(coordinator, peerId),
    onUsed: (id) => coordinator.announceStore(id),
    logger,
  })
  const sleepers = new StoredSleepers(join(dataDir, 'backup-sleepers.json'), logger)
  await (isSameStore ? sleepers.load() : sleepers.clear())
  const backups = new Backups(
    {
      store: known,
      intervalMs,
      keepMs,
      history,
      directory: join(dataDir, 'backups'),
      sleepers,
    },
    {
      network: () => ownNetwork(components, follower.revision),
      followed: { subjects: ended, changes: () => follower.takeChanges() },
      subjects: async () => [...subjectsOf(coordinator.databases(''), peerId), ...(await ended())],
      copy: async ({ database, endedCluster, asImage }, file, signal) => {
        const record = coordinator.record(database)
        if (record === undefined) return undefined
        if (endedCluster !== undefined) return copyEnded(components, { record, endedCluster }, { file, signal })
        if (written.follows(database)) return undefined
        const state = await components.copyWhole(database, { to: file, signal, ...(asImage && { asImage }) })
        if (state === undefined) return undefined
        const isImage = asImage === true && (state.isImage === true || state.asleepSinceRun !== undefined)
        const about = { ...aboutOf(record, settingValuesOf(record)), ...asleep(state), ...(isImage && version) }
        return { about, position: state.position, isImage }
      },
      aboutSeeded: (database, seed) => {
        const record = coordinator.record(database)
        return record?.decree.seed === seed ? { ...aboutOf(record, settingValuesOf(record)), ...version } : undefined
      },
      history: history && historySourceOf(components, ended, written),
      generationOf: (database) => coordinator.record(database)?.decree.generation,
      isAsleep: (database) => isAsleep(coordinator.record(database)),
      checkCopy: (file, signal) => copies.checkCopy(file, { signal }),
      checkRoom,
      confirm,
      dataVersionOf,
      logEndsOf,
      stateOf: (database, generation) => {
        const record = coordinator.record(database)
        if (record === undefined || record.decree.generation < generation) return 'unknown'
        return record.decree.generation > generation || record.deleted ? 'ended' : 'living'
      },
      logger,
      nowMs: clock.nowMs,
      clock,
      random: Math.random,
    },
  )
  coordinator.onChanged(({ record }) => record && backups.networks.recent.onChange(record, peerId))
  return backups
}

const subjectOfRemoved = ({ name, ...replica }: RemovedReplica, record: DatabaseRecord | undefined): Subject => ({
  ...replica,
  database: name,
  rest: 'ended',
  ...(record?.decree.clusterId === replica.clusterId && { beganEmpty: beganEmpty(record.decree) }),
})

const historySourceOf = (
  { coordinator, history, peerId, clock, confirmAsleep }: NodeBackupsComponents,
  ended: HistorySource['ended'],
  written: WrittenSleepers,
): HistorySource => {
  const follower = new MetadataFollower(peerId, () => coordinator.databases(''), clock.nowMs)
  follower.follow(written)
  coordinator.onChanged((change) => follower.onChange(change))
  return {
    ...history,
    logs: withWrittenSleepers(history.logs, written),
    ended,
    changes: () => follower.takeChanges(),
    peersOf: (name) => {
      const record = coordinator.record(name)
      return (record ? effectiveReplicas(record) : []).map((one) => one.peerId).filter((one) => one !== peerId)
    },
    labelOf: (id) => nodeLabel(id, coordinator.nodes().find((node) => node.peerId === id)?.info.value.name),
    confirmAsleep,
  }
}

const storesOfPeers = (coordinator: Coordinator, self: string): readonly string[] | undefined => {
  const infos = new Map(coordinator.nodes().map(({ peerId, info }) => [peerId, info.value]))
  const peers = coordinator.roster?.members.filter(({ peerId }) => peerId !== self)
  if (!peers?.every(({ peerId }) => infos.has(peerId))) return undefined
  return peers.flatMap(({ peerId }) => infos.get(peerId)?.backupStore ?? [])
}

/** Copies what a database held in the end. Its replication factor is that of the last database of this name. */
const copyEnded = async (
  { copies, removedReplicas, checkRoom }: NodeBackupsComponents,
  { record, endedCluster }: { readonly record: DatabaseRecord; readonly endedCluster: string },
  { file, signal }: { readonly file: string; readonly signal: AbortSignal },
): Promise<CopiedDatabase | undefined> => {
  const replica = (await removedReplicas.list()).find(({ clusterId }) => clusterId === endedCluster)
  if (replica === undefined || !(await removedReplicas.verify(replica.file, signal))) return undefined
  const { clusterId: cluster_id, generation, removedAtMs, position, settings, bytes } = replica
  await checkRoom(dirname(file), bytes)
  await copies.copyDatabase(replica.file, file, { signal })
  const foreign_keys = replica.foreignKeys ?? record.decree.foreignKeys
  const { life_id, ...known } = aboutOf(record, settings)
  const life = life_id !== undefined && generation >= lifeOf(record) && { life_id }
  const about = { ...known, ...life, generation, cluster_id, foreign_keys }
  return { about, endedAtMs: removedAtMs, position, mayLackSettings: settings === undefined }
}

const aboutOf = (record: DatabaseRecord, settings: SettingValues = {}): AboutCopy => {
  const [{ name, decree, placement }, life_id] = [record, lifeIdOf(record)]
  return {
    database: name,
    generation: decree.generation,
    cluster_id: decree.clusterId,
    ...(life_id && { life_id }),
    ...(record.lifeEnd && { earlier_end_ms: record.lifeEnd.atMs }),
    replication_factor: placement?.replicationFactor ?? decree.replicationFactor,
    foreign_keys: decree.foreignKeys,
    rqlite_major: decree.rqliteMajor,
    ...(Object.keys(settings).length > 0 && { settings }),
  }
}

/** Run 0 is left out, because the schema of a record has no such run. */
const asleep = ({ asleepSinceRun = 0 }: { readonly asleepSinceRun?: number }): Pick<AboutCopy, 'asleep_since_run'> =>
  asleepSinceRun === 0 ? {} : { asleep_since_run: asleepSinceRun }
