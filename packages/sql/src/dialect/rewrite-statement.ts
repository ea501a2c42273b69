import { isFromQuery } from '../definition.js'
import { namesPlainIndex } from '../determinism/conflict-targets.js'
import type { KnownSchema } from '../determinism/known-schema.js'
import { asciiLower, quoteIdentifier } from '../identifier.js'
import { planStatement, REWRITTEN_LIMITS, type StatementPlan } from '../plan.js'
import { parse } from '../syntax/parse.js'
import { withoutRewrites } from '../syntax/stored-form.js'
import { columnsOf, tableUnder } from '../syntax/table-definition.js'
import type { Tree } from '../syntax/tree.js'
import { type Expression, visitExpressions } from './expressions.js'
import { rewriteCall } from './functions.js'
import { rewriteNumbers } from './numbers.js'
import { rewriteArrow, rewriteLike, rewriteTruthTest } from './operators.js'
import { hideParsedKeys } from './parsed-keys.js'
import { type Position, positionsOf } from './positions.js'
import { type ColumnTypes, RealDigits } from './real-digits.js'
import { type ArgumentTest, Statement, type StatementInit } from './statement.js'
import { checkGeneratedTypes } from './strict-types.js'
import { rewriteSyntax } from './syntax.js'

/** A statement in the form that an engine needs. Its placeholders are numbered, unless it is the original plan. */
export interface Rewritten {
  readonly plan: StatementPlan
  /** The form holds for all arguments that pass none of these. */
  readonly argumentTests: readonly ArgumentTest[]
}

/** Applies all rules to one statement. @throws DbClusterError `SQL_FORBIDDEN`, `SQL_TOO_LARGE`, `SQL_ERROR` */
export const rewriteStatement = (
  given: StatementPlan,
  init: Pick<StatementInit, 'engine' | 'evaluate' | 'values'>,
  schema?: KnownSchema,
): Rewritten => {
  // A definition may have been copied from the stored form.
  const written = given.kind === 'ddl' ? withoutRewrites(given.sql) : given.sql
  const plan = written === given.sql ? given : planStatement(written, REWRITTEN_LIMITS)
  const tree = parse(plan.sql)
  const statement = new Statement({ plan, tree, schema, charsMax: REWRITTEN_LIMITS.sqlMaxBytes, ...init })
  const { rewrites, argumentTests } = statement
  const positions = withTargetsResolved(tree, plan, schema)
  // A rewrite may repeat a placeholder, or leave it out.
  for (const one of tree.all('parameter')) rewrites.add(one, [`?${statement.parameterAt(one.from)} `])
  rewriteNumbers(
    statement,
    positions.flatMap(({ kind, node }) => (kind === 'target' ? node : [])),
  )
  rewriteSyntax(statement, plan)
  const rewritten = positions.filter(({ kind }) => kind !== 'target')
  const types = plan.kind === 'ddl' ? typesOf(tree, plan, { schema, positions }) : undefined
  const aliases = rewriteExpressions(statement, rewritten, types)
  checkGeneratedTypes(statement, plan, schema)
  if (rewrites.count === plan.parameters.uses.length + aliases) return { plan, argumentTests }
  return { plan: planStatement(rewrites.text(isStored(tree, plan)), REWRITTEN_LIMITS), argumentTests }
}

/**
 * The positions of a statement. Conflict targets stay as they are, until `withStoredTargets` finds their index. But a trigger must keep
 * its owner's names, and its index may come later. So its target is rewritten as that index is, unless the index is stored as written.
 */
const withTargetsResolved = (tree: Tree, plan: StatementPlan, schema: KnownSchema = new Map()): readonly Position[] => {
  const positions = positionsOf(tree)
  if (plan.kind !== 'ddl') return positions
  const tests = new Map<string, ReturnType<typeof namesPlainIndex>>()
  return positions.map((position) => {
    const { table } = position
    if (table === undefined) return position
    const isPlain = tests.get(table) ?? namesPlainIndex(schema, table)
    tests.set(table, isPlain)
    return isPlain({ tree, key: position.node }) ? position : { ...position, kind: 'unique' }
  })
}

/** @returns how many result columns got an alias */
const rewriteExpressions = (
  statement: Statement,
  positions: readonly Position[],
  types: ColumnTypes | undefined,
): number => {
  const { tree, rewrites } = statement
  const digits = types && new RealDigits(statement, types)
  let aliases = 0
  const visit = (found: Expression, position: Position): void => {
    const { kind, name } = found
    if (kind !== 'result' && position.kind !== 'statement' && position.kind !== 'view') digits?.visit(found)
    if (kind === 'call' || kind === 'table') rewriteCall(statement, found, position)
    else if (kind === 'operation' && name.startsWith('->')) rewriteArrow(statement, found, position)
    else if (kind === 'operation' && /LIKE|GLOB/.test(name)) rewriteLike(statement, found, position)
    else if (kind === 'operation' && name.endsWith('REGEXP'))
      rewriteCall(statement, { ...found, name: 'regexp' }, position)
    else if (kind === 'operation' && name === 'IS') rewriteTruthTest(statement, found)
    else if (kind === 'result' && rewrites.touches(found)) {
      rewrites.add(found, [found, ` AS ${quoteIdentifier(tree.slice(found))}`])
      aliases += 1
    }
  }
  for (const position of positions) {
    const whole = visitExpressions(tree, position.node, (found) => visit(found, position))
    if (whole !== undefined) digits?.visitValue(whole, position)
    if (types !== undefined) hideParsedKeys(statement, position, types)
  }
  return aliases
}

const typesOf = (
  tree: Tree,
  plan: StatementPlan,
  { schema, positions }: { readonly schema: KnownSchema | undefined; readonly positions: readonly Position[] },
): ColumnTypes => {
  if (plan.verb === 'CREATE TRIGGER') {
    const tables = new Array<string>(tree.tokens.length)
    for (const { table = '', node } of positions) tables.fill(table, node.from, node.end)
    return (at) => schema?.get(tables[at] ?? '')?.types?.get(tree.name(at))
  }
  const table = tree.nameOf(tableUnder(tree) ?? tree.root)
  const defined = columnsOf(tree).map(({ name, typeName }) => [asciiLower(name), typeName] as const)
  const types = new Map([...(schema?.get(table)?.types ?? []), ...defined])
  return (at) => types.get(tree.name(at))
}

/** Whether SQLite keeps the text. A module would take a comment for a part of its arguments. */
const isStored = (tree: Tree, { verb }: StatementPlan): boolean =>
  verb === 'CREATE TABLE' ? !isFromQuery(tree) : /^(?:ALTER TABLE|CREATE (?:INDEX|VIEW|TRIGGER))$/.test(verb)
