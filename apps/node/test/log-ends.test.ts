import { LOG_END_LEVEL } from '@dbcluster/protocol'
import { expect, test } from '@jest/globals'
import { shareLogEnds } from '../src/log-ends.js'

type Parts = Parameters<typeof shareLogEnds>[0]
type Handler = (request: { readonly payload: Uint8Array }) => Promise<Uint8Array>

const { signal } = new AbortController()
/** By node: where its log of the cluster `c1` ends. The node `down` is not connected. */
const LOGS = { own: 7, other: 9, without: undefined, damaged: new Error('the log cannot be read'), down: 12 }

/** Connects those nodes. @returns the function with which `own` asks */
const networkAt = (level: number) => {
  const handlers = new Map<string, Handler>()
  const members = Object.keys(LOGS).map((peerId) => ({ peerId }))
  const asks = Object.entries(LOGS).map(([peerId, index]) => {
    const logEndOf = async (clusterId: string) => {
      if (index instanceof Error) throw index
      return clusterId === 'c1' && index !== undefined ? { recovery: 1, index } : undefined
    }
    const network = {
      peerId,
      connectedPeers: () => ['other', 'without', 'damaged'],
      handle: (_: string, handler: Handler) => handlers.set(peerId, handler),
      request: (to: string, _: string, payload: Uint8Array) => handlers.get(to)?.({ payload }),
    }
    const coordinator = { level, roster: { members }, trusts: () => true }
    return shareLogEnds({ coordinator, network, removedReplicas: { logEndOf } } as unknown as Parts)
  })
  return asks[0]
}

test('a node learns where each member has its log of an ended cluster, and takes no failure for a missing replica', async () => {
  expect(await networkAt(LOG_END_LEVEL)?.('c1', signal)).toEqual([
    { recovery: 1, index: 7 },
    { recovery: 1, index: 9 },
    'none',
    'silent',
    'silent',
  ])
})

test('a node asks no member while the network is below that level', async () => {
  expect(await networkAt(LOG_END_LEVEL - 1)?.('c1', signal)).toEqual([])
})
