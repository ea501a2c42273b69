import { join } from 'node:path'
import { DbClusterError } from '@dbcluster/protocol'
import { rqliteFiles } from './data-directory.js'
import { hasConfigurationAfter } from './raft-log.js'
import type { RaftPeer } from './raft-peer.js'
import { namesIn, readJsonFile, replicaFiles, writeJsonFile } from './replica-files.js'
import { keepVoterInLog, membersInLog } from './voters-in-log.js'

/** What rqlited notes with a snapshot, as far as it is of use here. */
interface SnapshotMeta {
  readonly Index: number
  readonly Term: number
  readonly Configuration: { readonly Servers: readonly { readonly ID: string; readonly Address: string }[] }
}

interface Snapshot {
  readonly path: string
  readonly meta: SnapshotMeta
}

/**
 * The voters in the newest snapshot of a replica; undefined if there is none, or if the log names voters once more after it.
 * The replica may run.
 * @param lastIndex where its log ends, if that is known
 */
export const votersOnDisk = async (
  directory: string,
  lastIndex = Number.POSITIVE_INFINITY,
): Promise<readonly RaftPeer[] | undefined> => {
  const snapshot = await newestSnapshot(directory)
  if (snapshot === undefined) return undefined
  const { Index } = snapshot.meta
  // A log that changes while it is read may seem damaged.
  if (Index < lastIndex && (await hasConfigurationAfter(directory, Index).catch(() => true))) return undefined
  return snapshot.meta.Configuration.Servers.map(({ ID, Address }) => ({ id: ID, address: Address }))
}

/** The last log index that the newest snapshot of a replica holds; undefined if it has none. */
export const snapshotIndexOnDisk = async (directory: string): Promise<number | undefined> =>
  (await newestSnapshot(directory))?.meta.Index

/**
 * Corrects the addresses of voters in the newest snapshot of a stopped replica: rqlited begins from there, and looks for them
 * where they are now. The set of voters does not change.
 * @returns whether rqlited will go by it: its log may name voters once more after that snapshot
 * @throws DbClusterError `RQLITED_REFUSED` when a snapshot has an unknown format
 */
export const moveVoters = async (directory: string, known: readonly RaftPeer[]): Promise<boolean> => {
  const snapshot = await newestSnapshot(directory)
  if (snapshot === undefined) return false
  const { Servers } = snapshot.meta.Configuration
  const moved = Servers.map((server) => {
    const address = known.find(({ id }) => id === server.ID)?.address
    return address === undefined ? server : { ...server, Address: address }
  })
  if (moved.every(({ Address }, index) => Address === Servers[index]?.Address)) return true
  await writeServers(snapshot, moved)
  return !(await hasConfigurationAfter(directory, snapshot.meta.Index))
}

/**
 * Gives a stopped replica other voters. Raft knows nothing of this, so only a copy that all remaining voters have agreed to may call it.
 * @throws DbClusterError `RQLITED_REFUSED` unless the newest snapshot has the present voters
 */
export const replaceVoters = async (directory: string, voters: readonly RaftPeer[]): Promise<void> => {
  const snapshot = await newestSnapshot(directory)
  if (snapshot === undefined || (await hasConfigurationAfter(directory, snapshot.meta.Index)))
    throw new DbClusterError('RQLITED_REFUSED', `the voters in ${directory} cannot be changed: no snapshot has them`)
  await writeServers(
    snapshot,
    voters.map(({ id, address }) => ({ Suffrage: 0, ID: id, Address: address })),
  )
}

/** The ids of the members with which a stopped replica would start, by its log or else by its newest snapshot. */
export const membersOnDisk = async (directory: string): Promise<readonly string[]> => {
  const { meta } = (await newestSnapshot(directory)) ?? {}
  return (await membersInLog(directory, meta?.Index ?? 0)) ?? meta?.Configuration.Servers.map(({ ID }) => ID) ?? []
}

/**
 * Leaves a stopped replica as the only voter. What it has committed is all there, and so is the rest of its log.
 * @throws DbClusterError `RQLITED_REFUSED` if it is no member, or its log has the voters and cannot be written again
 */
export const keepVoter = async (directory: string, self: RaftPeer): Promise<void> => {
  const refuse = (reason: string): never => {
    throw new DbClusterError('RQLITED_REFUSED', `this replica cannot go on alone: ${reason}`, {
      hint: `start a majority of the replicas, or restore a backup. ${replicaFiles(directory).database} can be imported too, but may lack the last writes`,
      details: { directory },
    })
  }
  if (!(await membersOnDisk(directory)).includes(self.id)) refuse('it is not among the last voters that it knows')
  const snapshot = await newestSnapshot(directory)
  const isKept = await keepVoterInLog(directory, snapshot?.meta.Index ?? 0, self).catch((error: Error) =>
    refuse(error.message),
  )
  if (isKept || snapshot === undefined) return
  const own = snapshot.meta.Configuration.Servers.filter(({ ID }) => ID === self.id)
  await writeServers(
    snapshot,
    own.map((server) => ({ ...server, Address: self.address })),
  )
}

const writeServers = ({ path, meta }: Snapshot, Servers: SnapshotMeta['Configuration']['Servers']): Promise<void> =>
  writeJsonFile(path, { ...meta, Configuration: { ...meta.Configuration, Servers } })

/**
 * By term and index, as rqlited itself orders them.
 * @throws DbClusterError `RQLITED_REFUSED` when a snapshot has an unknown format
 */
const newestSnapshot = async (directory: string): Promise<Snapshot | undefined> => {
  const { data } = replicaFiles(directory)
  const found = await Promise.all(rqliteFiles(data).snapshots.map(snapshotsIn))
  return found
    .flat()
    .sort((a, b) => b.meta.Term - a.meta.Term || b.meta.Index - a.meta.Index || (a.path < b.path ? 1 : -1))[0]
}

const snapshotsIn = async (path: string): Promise<readonly Snapshot[]> => {
  const found = namesIn(path).map(async (name): Promise<readonly Snapshot[]> => {
    const file = join(path, name, 'meta.json')
    const meta = /\.(tmp|db)$/.test(name) ? undefined : await readJsonFile(file)
    if (meta === undefined) return []
    if (!isMeta(meta)) throw unknownFormat(file)
    return [{ path: file, meta }]
  })
  return (await Promise.all(found)).flat()
}

const unknownFormat = (file: string): DbClusterError =>
  new DbClusterError('RQLITED_REFUSED', `the snapshot ${file} has a format that dbcluster does not know`, {
    hint: 'dbcluster corrects the addresses of replicas in that file: update dbcluster, or use the rqlited that wrote the earlier snapshots (rqlite.path)',
    details: { file },
  })

const isMeta = (value: unknown): value is SnapshotMeta => {
  const { Index, Term, Configuration } = (value ?? {}) as Partial<SnapshotMeta>
  const servers = Configuration?.Servers
  return (
    Number.isSafeInteger(Index) &&
    Number.isSafeInteger(Term) &&
    Array.isArray(servers) &&
    servers.every(({ ID, Address }) => typeof ID === 'string' && typeof Address === 'string')
  )
}
