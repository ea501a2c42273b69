import { hash } from 'node:crypto'
import type { PrivateView, ViewJob, ViewResult, ViewStep } from '@dbcluster/reader'
import type { Captured, CaptureJob } from '@dbcluster/reader/internal'
import { OWN_LIMITS } from '@dbcluster/replica'
import { OWNERS_APPLICATION_ID, quoteIdentifier } from '@dbcluster/sql'
import { clientDefinition } from '@dbcluster/sql/internal'
import { tooComplex } from './errors.js'

/** A capture outlasts the request that began it, so the retry of a large first sync finds it done. */
const JOB = { stopsAtFailure: true, limits: OWN_LIMITS, timeLimitMs: 10 * 60_000 } as const
const SCHEMA = 'SELECT rowid, name, tbl_name, sql, type, rootpage FROM sqlite_schema ORDER BY rowid'
const REWRITE = 'UPDATE sqlite_schema SET name = ?2, tbl_name = ?3, sql = ?4 WHERE rowid = ?1'
/** With `secure_delete`, each page that the view frees is among those that it has written. */
const BEGIN = {
  before: ['PRAGMA writable_schema=ON; PRAGMA secure_delete=ON; PRAGMA journal_mode=MEMORY'],
  sql: 'BEGIN',
}
/** Tools skip the tables whose names begin with `sqlite_`. Dropping ours would cost as much as they are large. */
const HIDDEN = { stored: '_dbcluster_', served: 'sqlite_dbc_' } as const

type SchemaRow = readonly [rowid: number, name: string, table: string, sql: string | null, type: string]

/** Captured pages, and their data version. */
export interface Capture {
  readonly captured: Captured
  readonly version: number
}

/**
 * Gives a view the schema that clients should see, and captures its pages.
 * @throws ViewFailure; DbClusterError `CONFLICT`; Error if SQLite cannot read the file
 */
export const capture = async (view: PrivateView, job: Omit<CaptureJob, 'header'>): Promise<Capture> => {
  const { outcomes } = await run(view, { steps: [{ sql: SCHEMA }, { sql: OWNERS_APPLICATION_ID }] })
  const [schema = [], owner] = outcomes.map((outcome) => ('rows' in outcome ? outcome.rows : []))
  // SQLite's own counter can be equal after a restore. An open client would then keep its old root pages, and read the wrong table.
  const schemaCookie = hash('sha256', JSON.stringify(schema), 'buffer').readInt32BE()
  const header = { schemaCookie, applicationId: Number(owner?.[0]?.[0]) }
  const rewrites = (schema as readonly unknown[] as readonly SchemaRow[]).flatMap(rewriteOf)
  const steps = rewrites.length === 0 ? [] : [BEGIN, ...rewrites, { sql: 'COMMIT' }]
  const { captured, applicationId } = await run(view, { steps, capture: { header, ...job } })
  return { captured: captured as Captured, version: applicationId }
}

const run = async (view: PrivateView, job: Pick<ViewJob, 'steps' | 'capture'>): Promise<ViewResult> => {
  const result = await view.run({ ...JOB, ...job })
  for (const outcome of result.outcomes) if ('failure' in outcome) throw new Error(outcome.failure)
  return result
}

const rewriteOf = ([rowid, name, table, sql, type]: SchemaRow): readonly ViewStep[] => {
  if (table.startsWith(HIDDEN.stored)) {
    const renamed = [name, table, sql].map((text) => text?.replaceAll(HIDDEN.stored, HIDDEN.served) ?? null)
    return [{ sql: REWRITE, params: [rowid, ...renamed] }]
  }
  let served = sql && clientDefinition(sql)
  if (served === undefined) {
    // Triggers run only on the server. A view must stay, because triggers may be on it.
    if (type === 'trigger') return [{ sql: 'DELETE FROM sqlite_schema WHERE rowid = ?', params: [rowid] }]
    if (type !== 'view') throw tooComplex(type, name)
    served = `CREATE VIEW ${quoteIdentifier(name)} AS SELECT * FROM "this view is too complex for an embedded replica"`
  }
  return served === sql ? [] : [{ sql: REWRITE, params: [rowid, name, table, served] }]
}
