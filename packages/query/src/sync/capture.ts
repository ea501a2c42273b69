import { hash } from 'node:crypto'
import type { Captured, CaptureJob } from '@dbcluster/reader'
import { createEvaluator, type PrivateView, type ViewJob, type ViewResult, type ViewStep } from '@dbcluster/reader'
import { OWN_LIMITS } from '@dbcluster/replica'
import { clientDefinition, OWNERS_APPLICATION_ID, quoteIdentifier } from '@dbcluster/sql'
import { unloadable } from './errors.js'

/** A capture outlasts the request that began it, so the retry of a large first sync finds it done. */
const JOB = { stopsAtFailure: true, limits: OWN_LIMITS, timeLimitMs: 10 * 60_000 } as const
const SCHEMA = 'SELECT rowid, name, tbl_name, sql, type, rootpage FROM sqlite_schema ORDER BY rowid'
const REWRITE = 'UPDATE sqlite_schema SET sql = ?2 WHERE rowid = ?1'
const BEGIN = { before: ['PRAGMA journal_mode=MEMORY; PRAGMA secure_delete=OFF'], sql: 'BEGIN' }
/** With `secure_delete`, each page that the view frees is among those that it has written. So the next capture looks at it again. */
const CHANGE_SCHEMA = { before: ['PRAGMA writable_schema=ON'], sql: 'PRAGMA secure_delete=ON' }
const HIDDEN_PREFIX = '_dbcluster_'

// It keeps only an empty database in memory.
const evaluate = createEvaluator()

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
  const steps = stepsFor(schema as readonly unknown[] as readonly SchemaRow[])
  // SQLite's own counter can be equal after a restore. An open client would then keep its old root pages, and read the wrong table.
  const schemaCookie = hash('sha256', JSON.stringify([schema, steps]), 'buffer').readInt32BE()
  const header = { schemaCookie, applicationId: Number(owner?.[0]?.[0]) }
  const { captured, applicationId } = await run(view, { steps, capture: { header, ...job } })
  return { captured: captured as Captured, version: applicationId }
}

const run = async (view: PrivateView, job: Pick<ViewJob, 'steps' | 'capture'>): Promise<ViewResult> => {
  const result = await view.run({ ...JOB, ...job })
  for (const outcome of result.outcomes) if ('failure' in outcome) throw new Error(outcome.failure)
  return result
}

/** Drops the hidden objects, and gives the others their form for clients. */
const stepsFor = (schema: readonly SchemaRow[]): readonly ViewStep[] => {
  const hidden = schema.filter(([, name]) => name.startsWith(HIDDEN_PREFIX))
  const rewrites = schema.filter((row) => !hidden.includes(row) && !row[2].startsWith(HIDDEN_PREFIX)).flatMap(rewriteOf)
  if (hidden.length + rewrites.length === 0) return []
  // This frees their pages without writing them. Such a page stays free in later views, until a commit writes it.
  const deletes = hidden.flatMap(([, name, , , type]) =>
    type === 'table' ? { sql: `DELETE FROM ${quoteIdentifier(name)}` } : [],
  )
  const drops = hidden.map(([, name, , , type]) => ({ sql: `DROP ${type} IF EXISTS ${quoteIdentifier(name)}` }))
  return [BEGIN, ...deletes, CHANGE_SCHEMA, ...drops, ...rewrites, { sql: 'COMMIT' }]
}

const rewriteOf = ([rowid, name, , sql, type]: SchemaRow): readonly ViewStep[] => {
  if (sql === null) return []
  let served = clientDefinition(sql, evaluate)
  if (typeof served !== 'string') {
    // Triggers run only on the server. A view must stay, because triggers may be on it.
    if (type === 'trigger') return [{ sql: 'DELETE FROM sqlite_schema WHERE rowid = ?', params: [rowid] }]
    if (type !== 'view') throw unloadable(type, name, served)
    served = `CREATE VIEW ${quoteIdentifier(name)} AS SELECT * FROM "this view is too complex for an embedded replica"`
  }
  return served === sql ? [] : [{ sql: REWRITE, params: [rowid, served] }]
}
