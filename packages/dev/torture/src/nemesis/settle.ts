import { votersOnDisk } from '@dbcluster/rqlite'
import { eventually } from '@dbcluster/testkit'
import type { Member } from '../cluster/member.js'
import type { Field } from './field.js'

/** Limits for one step of healing: failure detection, a new replica, its snapshot; on a busy machine. */
export const PATIENCE = { limitMs: 90_000, everyMs: 250 } as const
const ASK_LIMIT_MS = 5_000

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
 * The nodes whose replica has the current voters in its newest snapshot. A replica takes that snapshot some seconds after
 * the voters change. Before that, its node can neither correct its addresses nor recover from it (the coordinator's DESIGN.md,
 * "Addresses that changed").
 */
export const withVotersOnDisk = async (field: Field, database: string): Promise<readonly Member[]> => {
  const replicas = (await field.status(database))?.replicas ?? []
  const holders = field.members.flatMap((member) =>
    replicas
      .filter(({ peer_id }) => peer_id === member.peerId)
      .map(({ raft_port }) => ({ member, address: `${member.host.address}:${raft_port}` })),
  )
  const addresses = (voters: readonly { readonly address: string }[]): string =>
    String(voters.map(({ address }) => address).sort())
  const found = holders.map(async ({ member }) => {
    const voters = await votersOnDisk(member.replicaDirectory(field.cluster.app, database))
    return addresses(voters ?? []) === addresses(holders) ? [member] : []
  })
  return (await Promise.all(found)).flat()
}
