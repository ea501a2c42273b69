import { existsSync } from 'node:fs'
import { dirname, join } from 'node:path'
import {
  type AboutCopy,
  type BackupStore,
  Backups,
  type CopiedDatabase,
  DirectoryStore,
  type NetworkContent,
  type OwnNetwork,
  S3Store,
  type Subject,
  subjectsOf,
} from '@dbcluster/backup'
import type { BackupConfig, S3BackupConfig } from '@dbcluster/config'
import type { Coordinator } from '@dbcluster/coordinator'
import type { Copies } from '@dbcluster/copies'
import { type DatabaseRecord, DbClusterError, type Logger, type Roster } from '@dbcluster/protocol'
import { checkRoom, type QueryService } from '@dbcluster/query'
import type { RemovedReplicas } from '@dbcluster/rqlite'
import { readSecretFile } from '@dbcluster/runtime'

/** What the backups of a node are made with. */
export interface NodeBackupsComponents {
  readonly coordinator: Coordinator
  /** Copies a database, if the replica on this node has everything. */
  readonly copyWhole: QueryService['copyWhole']
  readonly copies: Pick<Copies, 'checkCopy' | 'copyDatabase'>
  /** What is left here of deleted and replaced databases. */
  readonly removedReplicas: Pick<RemovedReplicas, 'list'>
  readonly peerId: string
  readonly logger: Logger
}

/** The backups of a node that has a store for them. @throws DbClusterError `KEY_MISSING`, `KEY_INVALID` */
export const createNodeBackups = async (
  { dataDir, store, intervalMs, keepMs }: BackupConfig & { readonly dataDir: string },
  components: NodeBackupsComponents,
): Promise<Backups> => {
  const { coordinator, copies, removedReplicas, peerId, logger } = components
  const ended = async (): Promise<readonly Subject[]> =>
    (await removedReplicas.list()).map(({ name, ...replica }) => ({ ...replica, database: name, rest: 'ended' }))
  return new Backups(
    { store: await openBackupStore(store, logger), intervalMs, keepMs, directory: join(dataDir, 'backups') },
    {
      network: () => ownNetwork(coordinator, peerId),
      subjects: async () => [...subjectsOf(coordinator.databases(''), peerId), ...(await ended())],
      copy: async ({ database, endedCluster }, file, signal) => {
        const record = coordinator.record(database)
        if (record === undefined) return undefined
        const about = aboutOf(record)
        if (endedCluster !== undefined) return copyEnded(components, { about, endedCluster }, { file, signal })
        const state = await components.copyWhole(database, { to: file, signal })
        return state && { about: { ...about, ...asleep(state) }, position: state.position }
      },
      checkCopy: (file, signal) => copies.checkCopy(file, { signal }),
      checkRoom,
      stateOf: (database, generation) => {
        const record = coordinator.record(database)
        if (record === undefined || record.decree.generation < generation) return 'unknown'
        return record.decree.generation > generation || record.deleted ? 'ended' : 'living'
      },
      logger,
      nowMs: Date.now,
      random: Math.random,
    },
  )
}

const ownNetwork = (coordinator: Coordinator, peerId: string): OwnNetwork | undefined => {
  const { roster } = coordinator
  if (roster === undefined) return undefined
  const rank = roster.members.findIndex((member) => member.peerId === peerId)
  return { id: roster.networkId, rank: Math.max(0, rank), content: () => contentOf(coordinator, roster) }
}

/** The network without vector clocks and replicas' states, so that all nodes write the same. */
const contentOf = (coordinator: Coordinator, { members }: Roster): NetworkContent => {
  const infos = new Map(coordinator.nodes().map((node) => [node.peerId, node.info.value]))
  const nodes = members.map(({ peerId }) => {
    const { name = '', address = '' } = infos.get(peerId) ?? {}
    return { peer_id: peerId, name, address }
  })
  const databases = coordinator.databases('').map((record) => {
    const { replication_factor, foreign_keys } = aboutOf(record)
    return { name: record.name, replication_factor, foreign_keys }
  })
  const keys = coordinator.keys().map(({ id, grant, revoked }) => ({ id, revoked, ...(grant && { grant }) }))
  return { nodes, databases, keys }
}

/** Copies what a database held in the end. Its settings are those of the last database of this name. */
const copyEnded = async (
  { copies, removedReplicas }: NodeBackupsComponents,
  { about, endedCluster }: { readonly about: AboutCopy; readonly endedCluster: string },
  { file, signal }: { readonly file: string; readonly signal: AbortSignal },
): Promise<CopiedDatabase | undefined> => {
  const replica = (await removedReplicas.list()).find(({ clusterId }) => clusterId === endedCluster)
  if (replica === undefined) return undefined
  const { clusterId: cluster_id, generation, removedAtMs, position, bytes } = replica
  await checkRoom(dirname(file), bytes)
  await copies.copyDatabase(replica.file, file, { signal })
  return { about: { ...about, cluster_id, generation }, endedAtMs: removedAtMs, position }
}

const openBackupStore = async (store: BackupConfig['store'], logger: Logger): Promise<BackupStore> => {
  if (!('directory' in store)) return new S3Store({ ...store.s3, secretAccessKey: await secretOf(store.s3, logger) })
  const { directory } = store
  // It may be on a disk that is mounted later.
  if (!existsSync(directory))
    logger.warn('There is no directory for backups, and none is made until it is there', {
      directory,
      advice: 'mount the disk that it is on, or correct backup.directory',
    })
  return new DirectoryStore(directory)
}

const secretOf = async (s3: S3BackupConfig, logger: Logger): Promise<string> => {
  const { secretAccessKey, secretAccessKeyFile: file } = s3
  const secret = secretAccessKey ?? (file === undefined ? undefined : await readSecretFile(file, logger))?.trim()
  if (secret !== undefined) return secret
  throw new DbClusterError('KEY_MISSING', `there is no file ${file} with the secret of the bucket for backups`, {
    hint: 'write the secret access key into it, or correct backup.s3_secret_access_key_file',
  })
}

const aboutOf = ({ name, decree, placement }: DatabaseRecord): AboutCopy => ({
  database: name,
  generation: decree.generation,
  cluster_id: decree.clusterId,
  replication_factor: placement?.replicationFactor ?? decree.replicationFactor,
  foreign_keys: decree.foreignKeys,
  rqlite_major: decree.rqliteMajor,
})

const asleep = ({ asleepSinceRun }: { readonly asleepSinceRun?: number }): Pick<AboutCopy, 'asleep_since_run'> =>
  asleepSinceRun === undefined ? {} : { asleep_since_run: asleepSinceRun }
