import type { BareCluster } from '@dbcluster/testkit'
import { firstSuccess } from './first-success.js'

const LIMIT_MS = 60_000

/** Stops three hand-started rqlited as a node stops its own. */
export const stopBare = async ({ members }: BareCluster): Promise<void> => {
  await Promise.all(members.map(({ client }) => client.snapshot()))
  await Promise.all(members.map((member) => member.end('SIGTERM')))
}

/** Starts them again, and asks all of them until one has the row that this statement reads. */
export const wakeBare = async ({ members }: BareCluster, sql: string): Promise<void> => {
  for (const member of members) member.start({ kind: 'restart' })
  const ways = members.map(({ client }) => async () => {
    const { results } = await client.query([{ sql }], { level: 'weak', timeoutMs: LIMIT_MS })
    if (results[0]?.rows?.length !== 1) throw new Error('no row')
  })
  await firstSuccess(ways, LIMIT_MS)
}
