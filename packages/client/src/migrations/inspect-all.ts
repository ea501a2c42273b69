import { type DbClusterError, isDbClusterError, type ListFilters } from '@dbcluster/protocol/client'
import type { AcrossResult } from '../across/query-across.js'
import type { Client } from '../client.js'
import type { MigrationStatus } from './compare.js'
import { type Inspected, inspect, withLedger } from './inspect.js'
import { schemaNamesOf } from './other-records.js'

/** How one of many databases stands to the migrations, or why that is not known. */
export type StatusOfOne = { readonly database: string } & (
  | { readonly status: MigrationStatus; readonly error?: undefined }
  | { readonly status?: undefined; readonly error: DbClusterError }
)

/** Databases at a time that need reads of their own: those without a ledger, or with the table of another tool. */
const AT_ONCE = 16

const LEDGER_AND_NAMES = `SELECT 'ledger', name, sha256 FROM dbcluster_migrations
  UNION ALL SELECT type, name, NULL FROM sqlite_schema WHERE type = 'table' OR name GLOB 'dbcluster_*'`

/** Compares the selected databases with the migrations, by one query over all of them. */
export async function* inspectAll(
  { client, filters }: { readonly client: Client; readonly filters: ListFilters },
  inspected: Omit<Inspected, 'db'>,
): AsyncGenerator<StatusOfOne> {
  const statusOf = async (found: AcrossResult<unknown>): Promise<MigrationStatus> => {
    if (found.error !== undefined && found.error.code !== 'SQL_ERROR') throw found.error
    const one = { db: await client.database(found.database, { open: false }), ...inspected }
    const rows = found.error === undefined ? found.values : []
    const ledger = new Map(rows.flatMap(([type, name, hash]) => (type === 'ledger' ? [[`${name}`, `${hash}`]] : [])))
    return (await (ledger.size > 0 ? withLedger(one, ledger, schemaNamesOf(rows)) : inspect(one))).status
  }
  const running: Promise<StatusOfOne>[] = []
  const next = async (): Promise<StatusOfOne> => {
    const one = await (running.shift() as Promise<StatusOfOne>)
    if (one.error !== undefined && (!isDbClusterError(one.error) || one.error.code === 'CANCELLED')) throw one.error
    return one
  }
  const { peek: _, ...call } = inspected.read
  for await (const found of client.databases.query(filters, LEDGER_AND_NAMES, call)) {
    const { database } = found
    const status = statusOf(found).then(
      (status) => ({ database, status }),
      (error: DbClusterError) => ({ database, error }),
    )
    if (running.push(status) >= AT_ONCE) yield await next()
  }
  while (running.length > 0) yield await next()
}
