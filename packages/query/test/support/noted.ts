import { type DescribeOptions, describeEntry } from '@dbcluster/admin'
import { Deadline } from '@dbcluster/base'
import type { DataOperation, HistoryWrite, LogEntry } from '@dbcluster/protocol'
import { checkStatements, LocalDatabases, Operations } from '@dbcluster/replica'
import { type HostedReplica, type RqliteStatement, WriteRequest } from '@dbcluster/rqlite'
import { dialectOfNetwork } from '../../src/server/planner-of-network.js'
import { createWorld, readerWithViews, recordOf } from './world.js'

/** The entry that rqlited makes of a request. */
export const entryOf = (statements: readonly RqliteStatement[], transaction = false, index = 1): LogEntry => ({
  index,
  term: 1,
  appendedAtMs: 0,
  command: new WriteRequest(statements, { transaction }).encode(),
})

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
