import { createCipheriv } from 'node:crypto'
import { type ErrorBody, toDbClusterError, toErrorBody } from '@dbcluster/protocol'
import {
  type BoundPlan,
  clauseOf,
  Dialect,
  type Engine,
  type KnownSchema,
  type RewriteContext,
  rewriteForRqlited,
} from '@dbcluster/sql'
import { createEvaluator } from './evaluate.js'
import type { DatabaseFile } from './types.js'

/** A statement whose rewrite would hold the caller's event loop. It reads no file: `file` only says whose share of the processes it uses. */
export interface RewriteJob {
  readonly file: DatabaseFile
  readonly rewrite: BoundPlan
  readonly engine: Engine
  readonly tables: KnownSchema
  /** A message carries only the entries of a map. */
  readonly definitions: KnownSchema['definitions']
  /** `seed` has 32 random bytes. The same seed gives the same random values. */
  readonly moment?: Omit<NonNullable<RewriteContext['moment']>, 'randomBytes'> & { readonly seed: Uint8Array }
}

/** The rewritten statement with its RETURNING, which the caller would have to parse again; or the refusal. */
export type RewriteOutcome =
  | { readonly statement: ReturnType<typeof rewriteForRqlited>; readonly clause?: ReturnType<typeof clauseOf> }
  | { readonly error: ErrorBody }

const evaluate = createEvaluator()

/** Runs a job in a reader process. */
export const runRewrite = ({ rewrite, engine, tables, definitions, moment }: RewriteJob): RewriteOutcome => {
  try {
    const statement = rewriteForRqlited(rewrite, new Dialect({ engine: () => engine, evaluate }), {
      schema: Object.assign(tables, definitions && { definitions }),
      moment: moment && { ...moment, randomBytes: randomBytesFrom(moment.seed) },
    })
    return statement.plan.returning ? { statement, clause: clauseOf(statement.plan) } : { statement }
  } catch (error) {
    return { error: toErrorBody(toDbClusterError(error)) }
  }
}

/** Each call has its own key stream, so an attempt that needs more bytes begins with those of the attempt before. */
const randomBytesFrom = (seed: Uint8Array): ((count: number) => Uint8Array) => {
  let calls = 0
  return (count) => {
    const counter = Buffer.alloc(16)
    counter.writeUInt32BE(calls++)
    return createCipheriv('aes-256-ctr', seed, counter).update(Buffer.alloc(count))
  }
}
