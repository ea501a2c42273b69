/**
 * A program with the HTTP API and the query path of a node on one thread, as on a machine with two processors. It has a real rqlited.
 * Its parent sends {@link Command}s, and gets one message for each.
 */
import { pause } from '@dbcluster/base'
import { createGateway, serveGateway } from '@dbcluster/gateway'
import { type ClientResponse, decodeMessage, encodeMessage } from '@dbcluster/protocol'
import { recordingLogger } from '@dbcluster/query/test-logger'
import { startReplica } from '@dbcluster/query/test-rqlited'
import { CREDENTIAL, createWorld, recordOf } from '@dbcluster/query/test-world'
import type { LeasedReads } from '../../src/leased-reads.js'
import { NodeTransport, type RequestAnswer } from '../../src/node-transport.js'
import { startMeasuring } from './processor-time.js'

/** What the next request meets. */
export interface Setting {
  /** The definitions of a new database. @default a shared database with the empty table `t (a)` */
  readonly schema?: readonly string[] | undefined
  /** SQL that then goes straight to rqlited. */
  readonly stored?: readonly string[] | undefined
  /** Whether the request and its result travel as CBOR, as they do from a gateway or to a leader. */
  readonly isRemote?: boolean | undefined
}

/** `prepare` returns the URL of the API, and `end` the cost since `begin`. */
export type Command = ({ readonly type: 'prepare' } & Setting) | { readonly type: 'begin' | 'end' | 'stop' }

const TIMEOUT_MS = 600_000
const CLEAN_HEAP_BYTES = 80 * 1024 ** 2

const openDatabase = async (schema: readonly string[]) => {
  const rqlited = await startReplica()
  const world = createWorld({
    replicas: { app_users: rqlited.replica },
    records: [recordOf('app_users')],
    planner: { maxEntries: 1 },
  })
  const run = (all: readonly string[]): Promise<unknown> =>
    world.result(
      { op: 'transaction', database: 'users', statements: all.map((sql) => ({ sql })) },
      { timeoutMs: TIMEOUT_MS },
    )
  await run(['DROP TABLE IF EXISTS missing', ...schema])
  return { ...rqlited, world, run }
}

const usual = await openDatabase(['CREATE TABLE t (a)'])
let [database, isRemote] = [usual, false]

const answer: RequestAnswer = async (given) => {
  const { service } = database.world
  const request = { ...given, credential: CREDENTIAL }
  if (!isRemote) return service.answer('app', request).response
  const payload = encodeMessage(request)
  await pause()
  const response = await service.handleClient({ from: 'app', payload, signal: new AbortController().signal })
  await pause()
  return decodeMessage(response) as ClientResponse
}
const withoutLease = { answer: async () => undefined } as unknown as LeasedReads
const app = createGateway({ queryTimeoutMs: TIMEOUT_MS, transactionTimeoutMs: TIMEOUT_MS })({
  transport: new NodeTransport(answer, withoutLease),
  logger: recordingLogger([]),
})
const server = await serveGateway(app, { port: 0, closeGraceMs: 100 })

const prepare = async ({ schema, stored, ...setting }: Setting): Promise<string> => {
  if (database !== usual) await database.stop()
  database = (schema ?? stored) === undefined ? usual : await openDatabase(schema ?? [])
  if (database === usual) await usual.run(['DELETE FROM t'])
  if (stored !== undefined) await database.replica.client.execute(stored.map((sql) => ({ sql })))
  isRemote = setting.isRemote === true
  // The next request must not pay for the garbage of a large one.
  if (process.memoryUsage().heapUsed > CLEAN_HEAP_BYTES) globalThis.gc?.()
  return server.url
}

let end = startMeasuring()
end()
const perform = async (command: Command): Promise<unknown> => {
  if (command.type === 'prepare') return prepare(command)
  if (command.type === 'end') return end()
  if (command.type === 'begin') end = startMeasuring()
  else await Promise.all([server.close(), ...[...new Set([usual, database])].map(({ stop }) => stop())])
  return null
}

// An error ends this process, and so fails the test.
process.on('message', (command: Command) => void perform(command).then((answer) => process.send?.(answer)))
process.on('disconnect', () => process.exit())
process.send?.(null)
