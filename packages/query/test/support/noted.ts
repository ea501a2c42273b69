import { type DescribeOptions, describeEntry } from '@dbcluster/admin'
import { Deadline } from '@dbcluster/base'
import type { DataOperation, HistoryWrite, LogEntry } from '@dbcluster/protocol'
import { checkStatements, LocalDatabases, Operations } from '@dbcluster/replica'
import type { HostedReplica, RqliteParameter, RqliteStatement } from '@dbcluster/rqlite'
import { dialectOfNetwork } from '../../src/server/planner-of-network.js'
import { createWorld, readerWithViews, recordOf } from './world.js'

const varint = (value: bigint): number[] =>
  value < 128n ? [Number(value)] : [Number(value & 127n) | 128, ...varint(value >> 7n)]

const field = (number: number, ...parts: readonly Uint8Array[]): Buffer => {
  const bytes = Buffer.concat(parts)
  return Buffer.concat([Buffer.from([number * 8 + 2, ...varint(BigInt(bytes.length))]), bytes])
}

const parameter = (value: RqliteParameter): Buffer => {
  if (value === null) return field(2)
  if (value instanceof Uint8Array) return parameter(Buffer.from(value).toString('hex'))
  if (typeof value === 'string') return field(2, field(5, Buffer.from(value)))
  if (typeof value === 'bigint' || Number.isInteger(value)) {
    const integer = BigInt(value as number)
    return field(2, Buffer.from([8, ...varint((integer << 1n) ^ (integer >> 63n))]))
  }
  const real = Float64Array.of(typeof value === 'number' ? value : value.$real)
  return field(2, Buffer.from([17]), new Uint8Array(real.buffer))
}

/** The entry that rqlited makes of a request (`command/proto/command.proto`). */
export const entryOf = (statements: readonly RqliteStatement[], isTransaction = false, index = 1): LogEntry => {
  const encoded = statements.map(({ sql, params = [] }) =>
    field(2, field(1, Buffer.from(sql)), ...params.map(parameter)),
  )
  const request = field(1, Buffer.from(isTransaction ? [8, 1] : []), Buffer.concat(encoded))
  return { index, term: 1, appendedAtMs: 0, command: Buffer.concat([Buffer.from([8, 2]), field(2, request)]) }
}

/** How a {@link notedDatabase} differs from the usual. */
export interface NotedInit {
  readonly keepsHistory: boolean
  readonly maxSizeBytes?: number
  /** @default false: rqlited runs all trials */
  readonly hasViews?: boolean
}

/** The write path of a node, and the entries that it has sent to a real rqlited. */
export const notedDatabase = (replica: HostedReplica, init: NotedInit) => {
  const entries: LogEntry[] = []
  const client: HostedReplica['client'] = {
    ...replica.client,
    execute: (statements, options) => {
      entries.push(entryOf(statements, options?.transaction, entries.length + 1))
      return replica.client.execute(statements, options)
    },
  }
  const record = recordOf('app_users')
  const world = createWorld({
    replicas: { app_users: { ...replica, client } },
    records: [record],
    reader: readerWithViews(() => init.hasViews === true),
  })
  const components = { ...world.node, ...init }
  const databases = new LocalDatabases(components)
  const operations = new Operations(components, databases, dialectOfNetwork(components))
  return {
    entries,
    databases,
    /** @returns the result, or the code of the error */
    async run(
      operation: DataOperation,
      { subject = 'key:k1', deadline = new Deadline(60_000) } = {},
    ): Promise<unknown> {
      const principal = { app: 'app', scope: 'admin', subject } as const
      const context = { from: 'client', hops: 0 }
      const request = { record, operation, principal, deadline, context, ...checkStatements(components, operation) }
      return operations
        .run(request)
        .catch(({ code }: { readonly code: string }) => code)
        .finally(() => deadline.end())
    },
    /** The writes since the last call. */
    async history(options: DescribeOptions = { values: true }): Promise<readonly HistoryWrite[]> {
      const records = await databases.annotate(entries.splice(0))
      return records.flatMap((one) => describeEntry(one, options))
    },
    close: () => operations.close(),
  }
}
