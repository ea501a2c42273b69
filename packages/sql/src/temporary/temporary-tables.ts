import { isDbClusterError } from '@dbcluster/protocol'
import { isConditional, isFromQuery, isTemporary } from '../definition.js'
import { asciiLower, isReservedName, quoteIdentifier } from '../identifier.js'
import type { StatementPlan } from '../plan.js'
import type { SqlPlanner } from '../planner.js'
import { refusal, shown } from '../refusals.js'
import { applyEdits, type Edit } from '../syntax/edits.js'
import { child, type Node } from '../syntax/node.js'
import { tryParse } from '../syntax/parse.js'
import { tableUnder } from '../syntax/table-definition.js'
import type { Tree } from '../syntax/tree.js'
import { noSuchTable, referenceEdits } from './references.js'
import { storedNames } from './stored-names.js'

/** What a statement does to the temporary objects of its transaction. Names are in lower case. */
export type TemporaryChange = { readonly creates: string; readonly table: string } | { readonly drops: string }

/** A statement of a transaction, without temporary objects. */
export interface TransactionPlan {
  readonly plan: StatementPlan
  readonly temporary?: TemporaryChange | undefined
}

/** Stands in for `DROP … IF EXISTS temp.x` if there is no such object. A table `x` of the database must stay. */
const DROP_NOTHING = 'DROP TRIGGER IF EXISTS "dbcluster: no such temporary object"'

/**
 * Plans the statements of one transaction in their order. A temporary table becomes an ordinary one, which the transaction drops before
 * it commits (DESIGN.md). What this class leaves as it is, the planner refuses.
 */
export class TemporaryTables {
  readonly #planner: SqlPlanner
  readonly #names = new Map<string, string>()

  /** @param earlier the statements of the transaction that have run */
  constructor(planner: SqlPlanner, earlier: readonly Pick<TransactionPlan, 'temporary'>[] = []) {
    this.#planner = planner
    for (const { temporary } of earlier) if (temporary !== undefined) this.#apply(temporary)
  }

  /**
   * Plans the next statement. The caller must pass the name of what it `creates` to `checkTemporaryName`.
   * @throws DbClusterError as the planner does
   */
  plan(sql: string): TransactionPlan {
    const written = planUnlessForbidden(this.#planner, sql)
    if (written !== undefined && this.#names.size === 0) return { plan: written }
    const tree = tryParse(sql)
    if (tree === undefined) return { plan: this.#planner.plan(sql) }
    const [name, schema] = [tree.nameOf(tree.root), schemaOf(tree)]
    const table = tableToCreate(tree, this.#names)
    const isKnown = this.#names.has(name)
    if (table === undefined && (schema === 'temp' || isKnown) && namesExisting(tree)) {
      const isMissing = schema === (isKnown ? 'main' : 'temp') && !isReservedName(name)
      if (isMissing && !isConditional(tree)) throw noSuchTable(tree, nameNodeOf(tree))
      if (isMissing) return { plan: this.#planner.plan(explained(tree, DROP_NOTHING)) }
    }
    this.#checkDefinition(tree, table)
    const own = table !== undefined || (isKnown && namesExisting(tree)) ? ownEdits(tree, isKnown) : []
    const isStored = tree.root.kind.startsWith('create') && !isFromQuery(tree)
    const others = this.#names.size === 0 || isStored ? [] : referenceEdits(tree, this.#names)
    const plan = this.#planner.plan(applyEdits(sql, [...own, ...others]))
    const temporary = this.#changeOf(plan, table)
    if (temporary === undefined) return { plan }
    this.#apply(temporary)
    return { plan, temporary }
  }

  /** The statements that must come before the commit. */
  drops(): readonly TransactionPlan[] {
    const tables = [...new Set(this.#names.values())]
    return tables.map((name) => ({ plan: this.#planner.plan(`DROP TABLE ${quoteIdentifier(name)}`) }))
  }

  /** @param table the temporary table that the statement creates or indexes */
  #checkDefinition(tree: Tree, table: string | undefined): void {
    const { kind } = tree.root
    const altersOne = kind === 'alterTable' && this.#names.has(tree.nameOf(tree.root))
    if ((table !== undefined || altersOne) && tree.all('references', 'autoincrement').length > 0) {
      const hint = 'leave them out, or use an ordinary table and drop it afterwards'
      throw refusal('SQL_FORBIDDEN', 'a temporary table cannot have REFERENCES or AUTOINCREMENT', hint)
    }
    const used = table === undefined ? storedNames(tree).find((name) => this.#names.has(name)) : undefined
    if (used === undefined) return
    const message = `${shown(used)} is temporary, so a view, trigger, foreign key, new table or RENAME TO cannot use that name`
    const hint = 'drop the temporary table first, or use an ordinary table. CREATE TABLE … AS SELECT keeps its rows'
    throw refusal('SQL_FORBIDDEN', message, hint)
  }

  #changeOf({ explain, verb, target = '' }: StatementPlan, table: string | undefined): TemporaryChange | undefined {
    const name = asciiLower(target)
    const known = this.#names.get(name)
    if (explain) return undefined
    if (known === undefined) return table === undefined ? undefined : { creates: name, table }
    return verb === (known === name ? 'DROP TABLE' : 'DROP INDEX') ? { drops: name } : undefined
  }

  #apply(change: TemporaryChange): void {
    if ('creates' in change) this.#names.set(change.creates, change.table)
    else for (const [name, table] of this.#names) if ([name, table].includes(change.drops)) this.#names.delete(name)
  }
}

/**
 * Checks a statement of a transaction whose earlier statements are not known. The plan shows its kind and its parameters. It must not
 * run: only {@link TemporaryTables} gives such plans.
 * @throws DbClusterError as the planner does
 */
export const checkInTransaction = (planner: SqlPlanner, sql: string): StatementPlan => {
  const written = planUnlessForbidden(planner, sql)
  const tree = written === undefined ? tryParse(sql) : undefined
  if (tree === undefined) return written ?? planner.plan(sql)
  const mayBeTemporary = ['createTable', 'createIndex'].includes(tree.root.kind) || namesExisting(tree)
  return planner.plan(mayBeTemporary ? applyEdits(sql, ownEdits(tree, true)) : sql)
}

/** The planner also checks that the text is one statement within the limits, before anything else reads it. */
const planUnlessForbidden = (planner: SqlPlanner, sql: string): StatementPlan | undefined => {
  try {
    return planner.plan(sql)
  } catch (error) {
    if (isDbClusterError(error) && error.code === 'SQL_FORBIDDEN') return undefined
    throw error
  }
}

const nameNodeOf = ({ root }: Tree): Node => child(root, 'objectName') ?? root

const schemaOf = (tree: Tree): string => tree.qualifierOf(child(tree.root, 'objectName'))

/** Whether a statement writes, alters, drops or analyzes the object that it names. */
const namesExisting = (tree: Tree): boolean =>
  ['alterTable', 'delete', 'drop', 'insert', 'update'].includes(tree.root.kind) ||
  ['ANALYZE', 'REINDEX'].includes(tree.keyword(tree.root.from))

/** The temporary table that a statement creates, or creates an index on. */
const tableToCreate = (tree: Tree, names: ReadonlyMap<string, string>): string | undefined => {
  const [{ root }, schema] = [tree, schemaOf(tree)]
  if (schema !== '' && schema !== 'temp') return undefined
  if (root.kind === 'createTable') return schema === 'temp' || isTemporary(tree) ? tree.nameOf(root) : undefined
  const table = root.kind === 'createIndex' ? tree.nameOf(tableUnder(tree)) : undefined
  return table !== undefined && names.has(table) ? table : undefined
}

/**
 * Takes `TEMP` and `temp.` from the object of a statement. Errors keep their offsets.
 * @param keepsCondition without it, `IF NOT EXISTS` goes too. A table that another request has just created must not pass for the
 * temporary one, because that is dropped
 */
const ownEdits = (tree: Tree, keepsCondition: boolean): readonly Edit[] => {
  const [{ root }, name] = [tree, nameNodeOf(tree)]
  const { start } = tree.span(name.children.at(-1) ?? name)
  if (root.kind !== 'createTable') return schemaOf(tree) === 'temp' ? [padded(tree.span(name).start, start, '')] : []
  if (!['', 'temp'].includes(schemaOf(tree))) return []
  const head = keepsCondition && isConditional(tree) ? 'CREATE TABLE IF NOT EXISTS ' : 'CREATE TABLE '
  return [padded(tree.span(root).start, start, head)]
}

const padded = (start: number, end: number, text: string): Edit => ({ start, end, text: text.padEnd(end - start) })

/** Another statement, behind the EXPLAIN that this one has. */
const explained = (tree: Tree, sql: string): string => tree.sql.slice(0, tree.span(tree.root).start) + sql
