import { DbClusterError, type ErrorCode, type RowsResult, valuesOf } from '@dbcluster/protocol'
import type { ReadStatement } from '@dbcluster/reader'
import { type StatementPlan, significantTokens } from '@dbcluster/sql'
import type { Execution } from '../execution.js'
import { readForWrite } from '../lookups/read-for-write.js'
import { keptWithSchema, schemaAtLeader } from '../lookups/result-columns.js'
import type { Program } from '../program.js'
import { asDefinition, isDefinition, onSchemaCopy, SCHEMA_TEXTS, type SchemaSource } from '../reads/describe.js'
import type { RowsOutcome } from '../reads/read.js'
import { firstFailure, type StatementOutcome } from '../results.js'

/*
 * This module uses the schema to find SQLite's exact code for a constraint error. rqlite reports only the message, and messages are ambiguous.
 * A primary key and a unique index give the same message, and a trigger's RAISE can give any message.
 */

/** Lists all triggers with RAISE, and all unique keys. The keys come in SQLite's order of checking. A key on `t(a, b)` appears as `t.a, t.b`. */
const KEYS_AND_TRIGGERS = {
  sql: `WITH t AS MATERIALIZED (SELECT name FROM sqlite_schema WHERE type = 'table' AND rootpage > 0)
    SELECT 'pk', t.name || '.' || c.name, -1 FROM t, pragma_table_info(t.name) AS c
      WHERE c.pk = 1 AND NOT EXISTS (SELECT 1 FROM pragma_index_list(t.name) WHERE origin = 'pk')
    UNION ALL SELECT l.origin, (SELECT group_concat(t.name || '.' || i.name, ', ') FROM pragma_index_info(l.name) AS i), l.seq
      FROM t, pragma_index_list(t.name) AS l WHERE l."unique"
    UNION ALL SELECT type, sql, 0 FROM sqlite_schema WHERE type = 'trigger' AND sql LIKE '%raise%'
    ORDER BY 3`,
  params: [],
}

const UNIQUE = 'UNIQUE constraint failed: '

/** The constraints of a schema, indexed by their error messages. */
interface Constraints {
  readonly byMessage: ReadonlyMap<string, ErrorCode>
  /** The string literals of each computed RAISE message, used to recognize its errors. For example, `'bad id ' || NEW.id` gives `['bad id ']`. */
  readonly raisedParts: readonly (readonly string[])[]
}

const mayBeConstraint = ({ code }: DbClusterError): boolean =>
  code === 'SQL_ERROR' || code.startsWith('SQLITE_CONSTRAINT')

/** The DDL of a schema, as returned by the query `SCHEMA_TEXTS`. */
type SchemaTexts = RowsResult['rows']

/** Whether a statement can change rows. DROP TABLE can, through foreign key actions and the triggers that those actions fire. */
const changesRows = ({ kind, verb }: StatementPlan): boolean => kind === 'write' || verb === 'DROP TABLE'

/**
 * Reads the schema before a batch runs, if the batch has a write followed by ALTER or DROP. Returns undefined for other batches.
 * A failed write's exact error code is looked up after the batch. By then, the ALTER or DROP may have removed the violated constraint.
 */
export const schemaToKeep = async (
  execution: Execution,
  statements: Program['statements'],
): Promise<SchemaTexts | undefined> => {
  const plans = statements.map(({ plan }) => plan)
  const first = plans.findIndex(changesRows)
  if (first < 0 || first >= plans.findLastIndex(({ verb }) => /^(?:ALTER|DROP)/.test(verb))) return undefined
  return (await readForWrite(execution, SCHEMA_TEXTS).catch(() => undefined))?.rows
}

/**
 * Adds SQLite's extended error codes to writes that failed on a duplicate primary key or on a trigger's RAISE.
 * @param program the statements that ran. For a batch, set `schemaBefore` to the result of {@link schemaToKeep}
 */
export const withExactCodes = async (
  execution: Execution,
  outcomes: readonly StatementOutcome[],
  program: Pick<Program, 'statements' | 'atomicity'> & { readonly schemaBefore?: SchemaTexts | undefined },
): Promise<readonly StatementOutcome[]> => {
  if (firstFailure(outcomes) === undefined) return outcomes
  const { statements, atomicity, schemaBefore } = program
  const steps = statements.slice(0, outcomes.length).map(({ plan }, at): Step => {
    const outcome = outcomes[at] as StatementOutcome
    const error = 'error' in outcome ? outcome.error : undefined
    return {
      plan,
      hasRun: error === undefined,
      error: error && changesRows(plan) && mayBeConstraint(error) ? error : undefined,
    }
  })
  if (steps.every(({ error }) => error === undefined)) return outcomes
  const undone = atomicity === 'transaction' ? steps.map(({ plan }) => plan).filter(isDefinition) : []
  const found =
    schemaBefore !== undefined
      ? constraintsAtEach(onSchemaCopy(execution, schemaBefore), steps)
      : constraintsAfter(execution, undone).then((one) => steps.map(() => one))
  // Ignore a failure to read the schema, because the writes have already run and the caller must get their outcomes.
  const constraints = await found.catch(() => undefined)
  return outcomes.map((outcome, at) => {
    const [error, own] = [steps[at]?.error, constraints?.[at]]
    const code = error && own && codeOf(error.message, own)
    if (error === undefined || code === undefined || code === error.code) return outcome
    return { error: new DbClusterError(code, error.message, { statementIndex: error.statementIndex, cause: error }) }
  })
}

interface Step {
  readonly plan: StatementPlan
  readonly hasRun: boolean
  /** The statement's error, if it may need a more exact code. */
  readonly error: DbClusterError | undefined
}

/** Returns the constraints in force at each failed write of a batch. To find them, it replays the batch's DDL on a copy of the initial schema. */
const constraintsAtEach = async (
  copy: SchemaSource,
  steps: readonly Step[],
): Promise<readonly (Constraints | undefined)[]> => {
  const statements: ReadStatement[] = []
  const positions = steps.map(({ plan, hasRun, error }) => {
    if (hasRun && isDefinition(plan)) statements.push(asDefinition(plan))
    if (error !== undefined && statements.at(-1) !== KEYS_AND_TRIGGERS) statements.push(KEYS_AND_TRIGGERS)
    return statements.length - 1
  })
  const outcomes = await copy(statements)
  const found = statements.map((one, at) => (one === KEYS_AND_TRIGGERS ? constraintsOf(outcomes[at]) : undefined))
  return positions.map((at) => found[at])
}

const codeOf = (message: string, { byMessage, raisedParts }: Constraints): ErrorCode | undefined => {
  const code = byMessage.get(message)
  if (code !== undefined) return code
  if (message.startsWith(UNIQUE)) return message.endsWith('.rowid') ? 'SQLITE_CONSTRAINT_ROWID' : undefined
  return raisedParts.some((parts) => parts.every((part) => message.includes(part)))
    ? 'SQLITE_CONSTRAINT_TRIGGER'
    : undefined
}

/** Reads the constraints that the schema would have after running `undone`, the DDL statements of a rolled-back transaction. */
const constraintsAfter = (execution: Execution, undone: readonly StatementPlan[]): Promise<Constraints> => {
  const load = async (): Promise<Constraints> => {
    const source = schemaAtLeader(execution, undone.length > 0)
    return constraintsOf((await source([...undone.map(asDefinition), KEYS_AND_TRIGGERS])).at(-1))
  }
  return undone.length > 0 ? load() : keptWithSchema(execution, 'constraints', load)
}

const constraintsOf = (outcome: RowsOutcome | undefined): Constraints => {
  if (outcome === undefined || 'error' in outcome) throw outcome?.error
  const byMessage = new Map<string, ErrorCode>()
  const raisedParts: (readonly string[])[] = []
  for (const [kind, text = ''] of valuesOf(outcome).rows.map((row) => row.map(String))) {
    if (kind === 'trigger') {
      for (const { parts, isWhole } of raisedBy(text)) {
        if (isWhole) byMessage.set(parts.join(''), 'SQLITE_CONSTRAINT_TRIGGER')
        else if (parts.join('').trim() !== '') raisedParts.push(parts)
      }
    } else if (!byMessage.has(UNIQUE + text)) {
      byMessage.set(UNIQUE + text, kind === 'pk' ? 'SQLITE_CONSTRAINT_PRIMARYKEY' : 'SQLITE_CONSTRAINT_UNIQUE')
    }
  }
  return { byMessage, raisedParts }
}

/** Extracts the fixed text of each RAISE message in a trigger. `RAISE(ABORT, 'bad ' || NEW.id)` gives `{ parts: ['bad '], isWhole: false }`. */
const raisedBy = (trigger: string): readonly { readonly parts: readonly string[]; readonly isWhole: boolean }[] => {
  const tokens = significantTokens(trigger)
  const unquoted = ({ start, end, type }: (typeof tokens)[number]): string => {
    if (type === 'word') return trigger.slice(start, end)
    const quote = trigger.charAt(start)
    return trigger.slice(start + 1, end - 1).replaceAll(quote === '[' ? '\0' : quote + quote, quote)
  }
  return tokens.flatMap(({ start, end }, at) => {
    if (trigger.slice(start, end).toUpperCase() !== 'RAISE' || tokens[at + 3]?.type !== 'comma') return []
    const isWhole = tokens[at + 5]?.type === 'rparen'
    const parts: string[] = []
    for (
      let next = at + 4, depth = 0, token = tokens[next];
      token !== undefined && depth >= 0;
      token = tokens[++next]
    ) {
      if (token.type === 'lparen') depth += 1
      else if (token.type === 'rparen') depth -= 1
      else if (depth === 0 && (isWhole || token.type === 'string')) parts.push(unquoted(token))
    }
    return [{ parts, isWhole }]
  })
}
