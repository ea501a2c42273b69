import { existsSync } from 'node:fs'
import { votersOnDisk } from '@dbcluster/rqlite'
import { eventually } from '@dbcluster/testkit'
import type { Member } from '../cluster/member.js'
import type { Field } from './field.js'

/** Limits for one step of healing: failure detection, a new replica, its snapshot; on a busy machine. */
export const PATIENCE = { limitMs: 180_000, everyMs: 250 } as const
const ASK_LIMIT_MS = 5_000
/** For replicas that all serve already. */
const AGREE_LIMIT_MS = 90_000

/** Waits until each database answers through Raft, and all its replicas serve. @throws Error when one does not */
export const allServe = async (field: Field): Promise<void> => {
  for (const database of field.databases) {
    const serves = async (): Promise<boolean> => {
      const [asked] = await field.holdersOf(database)
      if (asked === undefined) return false
      const read = { op: 'query', database, statement: { sql: 'SELECT 1' }, consistency: 'strong' } as const
      await field.cluster.line.ask(asked.peerId, read, { timeoutMs: ASK_LIMIT_MS })
      return field.isWhole(database)
    }
    await eventually(`all replicas of ${database} serve`, serves, PATIENCE)
  }
}

/**
 * Waits until all replicas of each database have the same entries, up to the last one that all have. A later repair
 * could hide a difference from the comparison at the end. @throws Error when they do not
 */
export const replicasAgree = async (field: Field): Promise<void> => {
  for (const database of field.databases) {
    const agree = async (): Promise<boolean> => {
      const holders = await field.holdersOf(database)
      const atEach = (sql: string): Promise<readonly string[]> =>
        Promise.all(holders.map((member) => readOwn(field, member, { database, sql })))
      const last = Math.min(...(await atEach('SELECT ifnull(max(seq), 0) FROM entries')).map(Number))
      const sums = await atEach(`SELECT count(*), sum(seq * value % 1000003) FROM entries WHERE seq <= ${last}`)
      if (holders.length >= 3 && new Set(sums).size === 1) return true
      throw new Error(holders.map(({ name }, at) => `${name} has ${sums[at]}`).join('; '))
    }
    await eventually(`the replicas of ${database} have the same entries`, agree, {
      ...PATIENCE,
      limitMs: AGREE_LIMIT_MS,
    })
  }
}

/** The first row of a query, as the node's own replica has it. */
const readOwn = async (
  { cluster }: Field,
  { peerId, name }: Member,
  { database, sql }: { readonly database: string; readonly sql: string },
): Promise<string> => {
  const read = { op: 'query', database, statement: { sql }, consistency: 'none' } as const
  const { result, meta } = await cluster.line.answer(peerId, read, { timeoutMs: ASK_LIMIT_MS })
  if (meta.servedBy !== peerId) throw new Error(`the replica on ${name} does not serve`)
  return String(result.rows[0])
}

/** Waits until each database of the crowd has all its replicas, awake or asleep. @throws Error when one does not */
export const crowdIsWhole = async (field: Field): Promise<void> => {
  for (const database of field.crowd) {
    const isWhole = async (): Promise<boolean> => {
      const statuses = ((await field.status(database))?.replicas ?? []).map(({ status }) => status)
      return statuses.length >= 3 && statuses.every((status) => status === 'active' || status === 'stopped')
    }
    await eventually(`${database} has all its replicas`, isWhole, PATIENCE)
  }
}

/** Whether the disks allow new addresses for all nodes: of each database, at most one replica in three lacks its voters in a snapshot. */
export const canCorrectAddresses = async (field: Field): Promise<boolean> => {
  for (const database of [...field.databases, ...field.crowd]) {
    const directories = field.members.map((member) => member.replicaDirectory(field.cluster.app, database))
    const found = await Promise.all(directories.filter((path) => existsSync(path)).map(votersOnDisk))
    const ofThree = found.filter((voters) => voters?.length === 3)
    if (found.includes(undefined) && (ofThree.length < 2 || found.length - ofThree.length > 1)) return false
  }
  return true
}

/**
 * The nodes whose replica has the current voters in its newest snapshot. A replica takes that snapshot some seconds after
 * the voters change. Before that, its node can neither correct its addresses nor recover from it (the coordinator's DESIGN.md,
 * "Addresses that changed").
 */
export const withVotersOnDisk = async (field: Field, database: string): Promise<readonly Member[]> => {
  const replicas = (await field.status(database))?.replicas ?? []
  const holders = field.members.filter(({ peerId }) => replicas.some(({ peer_id }) => peer_id === peerId))
  const found = holders.map(async (member) => ((await hasVoters(field, database, member, holders)) ? [member] : []))
  return (await Promise.all(found)).flat()
}

/** Whether the newest snapshot of a node's replica names exactly the replicas on these nodes. */
export const hasVoters = async (
  field: Field,
  database: string,
  member: Member,
  holders: readonly Member[],
): Promise<boolean> => {
  const voters = (await votersOnDisk(member.replicaDirectory(field.cluster.app, database))) ?? []
  // A Raft id begins with the peer id of its node.
  const isVoter = ({ peerId }: Member): boolean => voters.some(({ id }) => id.startsWith(`${peerId}.`))
  return voters.length === holders.length && holders.every(isVoter)
}
