import type { DbClusterError, NarrowRights } from '@dbcluster/protocol'
import { foreignKeysPragma, hasNoEffect } from './connection-pragmas.js'
import { asciiLower, isReservedName } from './identifier.js'
import type { StatementPlan } from './plan.js'
import { LONG_SQL_CHARS, type SqlPlanner } from './planner.js'
import { refusal } from './refusals.js'
import { insertShapeOf } from './syntax/insert-shape.js'
import { child, childrenOf, contains, type Node, operandsOf } from './syntax/node.js'
import { parse, parsing } from './syntax/parse.js'
import { withPauses } from './syntax/steps.js'
import type { Tree } from './syntax/tree.js'

/** The names that a statement uses, in lower case. */
interface Reach {
  /** Tables, views and vector indexes. */
  readonly objects: readonly string[]
  /** Those of them that are named like the parts of a virtual table. */
  readonly mayBeParts: readonly string[]
  readonly commonTables: readonly string[]
  /** An INSERT has a column with the name of its table. For a full-text table, that is a command. */
  readonly mayBeCommand: boolean
}

/** The tables and views of a database, by their names in lower case. */
export type TableKinds = ReadonlyMap<string, 'virtual' | 'ordinary'>

/** These describe the database, as the tables with reserved names do. */
const SYSTEM_TABLES = /^(?:pragma_\w+|dbstat|bytecode|tables_used|dbcluster_migrations)$/
/** These read only their arguments. */
const PURE_TABLE_FUNCTIONS = /^jsonb?_(?:each|tree)$/
/** `optimize` rewrites a full-text index, and `rtreecheck` reads the table that its argument names. */
const CLOSED_FUNCTIONS = /^(?:optimize|rtreecheck)$/
/** The tables in which FTS3, FTS4, FTS5 and R*Tree store a virtual table. */
const SHADOW_TABLE = /^(.*)_(?:config|content|data|docsize|idx|node|parent|rowid|segdir|segments|stat)$/s
/** The common table that the planner makes of `generate_series`. */
const SERIES = '_dbcluster_series'

/** A cache that ends with each plan. It is not part of the plan, so that other credentials do not pay for it. */
const REACHES = new WeakMap<StatementPlan, Reach>()

/** Whether no narrow token may use a table, even if it lists the table. */
export const isSystemTable = (name: string): boolean => isReservedName(name) || SYSTEM_TABLES.test(asciiLower(name))

/** The names as {@link NarrowRights} has them: in lower case, sorted, and each once. */
export const canonicalTables = (names: readonly string[]): string[] => [...new Set(names.map(asciiLower))].sort()

/** The planner for a credential. For a narrow token, its `plan` throws `SQL_FORBIDDEN` for all but the rows of the token's tables. */
export const plannerWithin = (planner: SqlPlanner, rights: NarrowRights | undefined): SqlPlanner => {
  if (rights === undefined) return planner
  const reachAhead = async (sql: string, pause: () => Promise<void>): Promise<void> => {
    await planner.planAhead?.(sql, pause)
    const plan = planner.plan(sql)
    if (!REACHES.has(plan)) reachOf(plan, await withPauses(parsing(plan.sql), pause))
  }
  return {
    plan: (sql) => checked(planner.plan(sql), rights),
    // `plan` throws the refusal again.
    planAhead: (sql, pause) =>
      sql.length < LONG_SQL_CHARS ? undefined : reachAhead(sql, pause).catch(() => undefined),
  }
}

/**
 * The part of the check that needs the schema. Few statements have one.
 * @returns a function that throws `SQL_FORBIDDEN` or `SQL_ERROR`; undefined if the text has decided
 */
export const schemaCheckOf = (plan: StatementPlan, rights: NarrowRights): ((kinds: TableKinds) => void) | undefined => {
  if (plan.kind !== 'write' && plan.kind !== 'read') return undefined
  const { commonTables, mayBeCommand, mayBeParts } = reachOf(plan)
  // A full-text index keeps the words of deleted rows, so only a token that lists its tables may read them.
  const parts = rights.tables === undefined ? mayBeParts : []
  if (plan.kind === 'read') return parts.length === 0 ? undefined : (kinds) => refuseParts(parts, kinds)
  const target = asciiLower(plan.target ?? '')
  const [, owner] = SHADOW_TABLE.exec(target) ?? []
  // SQLite drops the WITH of `INSERT INTO t WITH … VALUES (…)`, and our rewrites move subqueries. The name would then mean the real table.
  const hiding = commonTables.filter((name) => name !== SERIES && !isListed(name, rights))
  if (owner === undefined && !mayBeCommand && hiding.length + parts.length === 0) return undefined
  return (kinds) => {
    // Otherwise a migration could create the table between this check and the write.
    if (!kinds.has(target)) throw refusal('SQL_ERROR', `no such table: ${plan.target}`, 'check the name')
    if (owner !== undefined && kinds.get(owner) === 'virtual') throw closed(`write ${target}, a part of ${owner}`)
    refuseParts(parts, kinds)
    if (mayBeCommand && kinds.get(target) === 'virtual') throw closed(`send a command to ${target}`)
    const hidden = hiding.find((name) => kinds.has(name))
    if (hidden !== undefined) throw closed(`use ${hidden}`, 'give the common table another name')
  }
}

const refuseParts = (names: readonly string[], kinds: TableKinds): void => {
  for (const name of names) {
    const [, owner = ''] = SHADOW_TABLE.exec(name) ?? []
    if (kinds.get(owner) === 'virtual') throw closed(`read ${name.slice(0, 64)}, a part of a virtual table`)
  }
}

const checked = (plan: StatementPlan, rights: NarrowRights): StatementPlan => {
  if (plan.explain) throw closed('run EXPLAIN')
  // Drivers send these when they connect. The planner has turned the other PRAGMAs of a connection into constants.
  if (plan.kind === 'pragma-read' && (hasNoEffect(plan) || foreignKeysPragma(plan.sql))) return plan
  if (plan.kind !== 'read' && plan.kind !== 'write') throw closed(`run ${plan.verb}`)
  const other = reachOf(plan).objects.find((name) => !isListed(name, rights))
  if (other !== undefined) throw closed(`use ${other.slice(0, 64)}`, 'it is not among the tables of the token')
  return plan
}

const isListed = (name: string, { tables }: NarrowRights): boolean => tables === undefined || tables.includes(name)

/** @throws DbClusterError `SQL_FORBIDDEN` for what no narrow token may use */
const reachOf = (plan: StatementPlan, given?: Tree): Reach => {
  const known = REACHES.get(plan)
  if (known !== undefined) return known
  const tree = given ?? parse(plan.sql)
  const call = tree.all('call').find((node) => CLOSED_FUNCTIONS.test(tree.nameOf(node)))
  if (call !== undefined) throw closed(`call ${tree.nameOf(call)}()`)
  const objects = [...new Set(tree.all('objectName').flatMap((node) => objectOf(tree, node) ?? []))]
  const commonTables = tree.all('commonTable').map((node) => tree.nameOf(node))
  const system = [...objects, ...commonTables].find((name) => name !== SERIES && isSystemTable(name))
  if (system !== undefined) throw closed(`use ${system.slice(0, 64)}`)
  const insert = insertShapeOf(tree)
  const mayBeParts = objects.filter((name) => SHADOW_TABLE.test(name))
  const reach = {
    objects,
    mayBeParts,
    commonTables,
    mayBeCommand: insert?.columns?.names.includes(insert.table) === true,
  }
  REACHES.set(plan, reach)
  return reach
}

/** The stored object that a name stands for; undefined for a common table or a function of its arguments. */
const objectOf = (tree: Tree, node: Node): string | undefined => {
  const [name, table] = [tree.nameOf(node), node.parent]
  const isQualified = node.children.length > 1
  if (isQualified && tree.qualifierOf(node) !== 'main') throw closed('use another schema than main')
  if (table?.kind !== 'table') return name
  const [first] = operandsOf(child(table, 'list'))
  if (first === undefined) return !isQualified && isCommonTable(tree, table) ? undefined : name
  if (PURE_TABLE_FUNCTIONS.test(name)) return undefined
  const namesIndex = name === 'vector_top_k' && first.kind === 'literal' && tree.type(first.from) === 'string'
  return namesIndex ? asciiLower(tree.unquoted(first.from)) : name
}

/** SQLite can move a compound query with its WITH into a subquery (`convertCompoundSelectToSubquery`). ORDER BY and LIMIT then see real tables. */
const isCommonTable = (tree: Tree, table: Node): boolean => {
  const query = tree.commonTableOf(table)?.parent?.parent
  if (query === undefined) return false
  return !child(query, 'compound') || !childrenOf(query, 'order', 'limit').some((clause) => contains(clause, table))
}

const closed = (what: string, hint = 'it only reads and writes rows'): DbClusterError =>
  refusal('SQL_FORBIDDEN', `this token may not ${what}`, hint)
