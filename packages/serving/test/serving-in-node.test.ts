import { EventEmitter, once } from 'node:events'
import { monotonicMs } from '@dbcluster/base'
import type { LeaseHolder } from '@dbcluster/query'
import { afterEach, expect, it } from '@jest/globals'
import { ServingInNode } from '../src/serving-in-node.js'

const log = () => undefined
const FROM_NODE = { ok: true, result: { columns: ['a'], rows: [['node']] }, meta: { servedBy: 'node', durationMs: 1 } }
const PATH = '/users.sqlite'

let serving: ServingInNode
afterEach(() => serving.stop())

/** Starts the API on a node with these methods. @returns a function that says whether the `node` or the `file` answers a read */
const start = async (query: object) => {
  const init = { api: { listen: { host: '127.0.0.1', port: 0 } }, sql: { sqlMaxBytes: 1_000, parametersMax: 10 } }
  const read = () => ({ columns: ['a'], count: 1, rows: '[["file"]]', objects: '[{"a":"file"}]' })
  const components = {
    query: { answer: () => ({ response: FROM_NODE, cancel: log }), grant: async () => undefined, ...query },
    reader: { read: async () => read(), readNow: read },
    logger: { error: log, warn: log, info: log, debug: log },
    peerId: 'node',
  }
  serving = new ServingInNode(init as never, components as never)
  const url = await serving.start()
  return async (signal: AbortSignal | null = null) => {
    const headers = { 'x-api-key': 'key', 'content-type': 'application/json' }
    const body = JSON.stringify({ database: 'users', sql: 'SELECT a FROM t' })
    const response = await fetch(`${url}/v1/database/query`, { method: 'POST', headers, body, signal })
    return ((await response.json()) as { rows: string[][] }).rows[0]?.[0]
  }
}

it.each(['revokes', 'releases'])('reads the file under a lease until the node %s it', async (how) => {
  const holders: LeaseHolder[] = []
  const limits = { resultRowsMax: 10, resultBytesMax: 1_000, batchStatementsMax: 10 }
  const lease = { file: { path: PATH }, limits, servedBy: 'node', sinceMs: monotonicMs(), untilMs: Infinity }
  const ask = await start({ grant: async (_: unknown, holder: LeaseHolder) => holders.push(holder) && lease })
  expect([await ask(), await ask(), await ask(), await ask()]).toEqual(['node', 'node', 'file', 'file'])
  await (how === 'revokes' ? holders[0]?.revoke(PATH) : serving.release(PATH))
  expect(await ask()).toBe('node')
  expect(await serving.metrics()).toMatch(/^dbcluster_gateway_requests_total\{.*\} 5$/m)
})

it('cancels the request of a client that has left, and answers the others before it stops', async () => {
  const node = new EventEmitter()
  const ask = await start({
    answer: () => ({
      response: new Promise((reply) => node.emit('request', reply)),
      cancel: () => node.emit('cancel'),
    }),
  })
  const client = new AbortController()
  ask(client.signal).catch(log)
  await once(node, 'request')
  client.abort()
  await once(node, 'cancel')

  const answer = ask()
  const [reply] = await once(node, 'request')
  const stopped = serving.stop()
  reply(FROM_NODE)
  expect(await answer).toBe('node')
  await stopped
  await expect(ask()).rejects.toThrow('fetch failed')
})
