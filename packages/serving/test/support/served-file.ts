import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { monotonicMs } from '@dbcluster/base'
import { UsageCounter } from '@dbcluster/monitor/usage'
import type { GrantedLease } from '@dbcluster/query'
import { FileReader } from '@dbcluster/reader'
import { DatabaseSync } from '@photostructure/sqlite'
import { ServingInNode } from '../../src/serving-in-node.js'

const ignore = (): undefined => undefined
const logger = { error: ignore, warn: ignore, info: ignore, debug: ignore }
const REFUSED = { ok: false, error: { code: 'FORBIDDEN', message: 'the node has got the request' } }

const TABLES = `PRAGMA journal_mode = wal; CREATE TABLE secrets (secret); CREATE TABLE notes (id INTEGER PRIMARY KEY, text TEXT, size REAL, file BLOB);
  INSERT INTO notes WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n LIMIT 100) SELECT i, 'note ' || i, i / 2.0, NULL FROM n`

/** The HTTP API on one file, with a node that only grants leases. A key gets the fields of its lease from `leases`. */
export const serveFile = async (
  program: string,
  budgetMs: number,
  leases: Record<string, Partial<GrantedLease>> = {},
) => {
  const directory = mkdtempSync(join(tmpdir(), 'dbcluster-serving-'))
  const file = { path: join(directory, 'db.sqlite'), run: '1' }
  const writer = new DatabaseSync(file.path)
  writer.exec(TABLES)
  const reader = new FileReader({ program, processesMax: 1, budgetMs })
  const grant = async ({ credential }: { readonly credential: string }) => ({
    file,
    limits: { statementsMax: 10, resultRowsMax: 1_000, resultBytesMax: 1024 ** 2 },
    account: { app: 'app', database: 'notes', clusterId: 'c', subject: `key:${credential}` },
    servedBy: 'node',
    sinceMs: monotonicMs(),
    untilMs: Number.POSITIVE_INFINITY,
    ...leases[credential],
  })
  const serving = new ServingInNode(
    { api: { listen: { host: '127.0.0.1', port: 0 } }, sql: { sqlMaxBytes: 1_000, parametersMax: 10 } } as never,
    {
      query: { grant, answer: () => ({ response: REFUSED, cancel: ignore }) },
      usage: new UsageCounter({ slowQueryMs: 0 }, { logger, deliver: ignore }),
      ...{ reader, logger, peerId: 'node' },
    } as never,
  )
  const url = await serving.start()
  const stop = async (): Promise<void> => {
    await serving.stop()
    await reader.close()
    writer.close()
    rmSync(directory, { recursive: true, force: true })
  }
  return { url, serving, stop }
}

export type ServedFile = Awaited<ReturnType<typeof serveFile>>

const post = async (url: string, key: string, body: unknown): Promise<string> => {
  const headers = { 'x-api-key': key, 'content-type': 'application/json' }
  return (await fetch(url, { method: 'POST', headers, body: JSON.stringify(body) })).text()
}

/** Sends one read in each protocol, and returns the body of the response. */
export const PROTOCOLS = {
  api: (url: string, sql: string, key = 'key') =>
    post(`${url}/v1/database/query`, key, { database: 'notes', sql, args: [7] }),
  libsql: (url: string, sql: string, key = 'key') =>
    post(`${url}/db/notes/v2/pipeline`, key, {
      requests: [{ type: 'execute', stmt: { sql, args: [{ type: 'integer', value: '7' }] } }, { type: 'close' }],
    }),
}
