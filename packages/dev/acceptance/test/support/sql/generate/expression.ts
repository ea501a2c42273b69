import { pick } from '../../chance.js'
import { literalOf, type Value } from '../statement.js'
import { ENDS, RULES, VALUES } from './grammar.js'
import { isVolatile, nextSerial, type Scope, withColumns } from './schema.js'

/** Deeper expressions find little more, and fail more often. */
const DEPTH = 2

/** Replaces each `{kind}` of a template by a random expression of that kind. */
export const expand = (scope: Scope, template: string, depth = DEPTH): string =>
  template.replace(/\{(\w+)\}/g, (_, kind: string) => expression(scope, kind, depth))

const expression = (scope: Scope, kind: string, depth: number): string => {
  const { chance } = scope
  const special = SPECIAL[kind]
  if (special !== undefined) return special(scope, depth)
  const [rules, values, ends] = [RULES[kind], VALUES[kind], ENDS[kind]]
  const canEnd = values !== undefined || ends !== undefined
  if (rules !== undefined && (!canEnd || (depth > 0 && chance.happens(0.7)))) {
    const rule = pick(chance, rules)
    // A rule that only names another kind adds no level.
    return expand(scope, rule, /^\{\w+\}$/.test(rule) ? depth : depth - 1)
  }
  const columns = scope.columns.filter((column) => column.kind === kind)
  if (columns.length > 0 && chance.happens(0.6)) return pick(chance, columns).name
  if (values !== undefined) return written(scope, pick(chance, values))
  if (ends !== undefined) return expand(scope, pick(chance, ends), 0)
  throw new Error(`the grammar has no kind ${kind}`)
}

/** A value as a parameter or as a literal. */
const written = ({ chance, values }: Scope, value: Value): string => {
  const size = typeof value === 'number' && value !== 0 ? Math.abs(Math.log10(Math.abs(value))) : 0
  // libSQL clients cannot send an infinity. The plain SQLite misses the last bit of literals with very large exponents.
  const mustSend = size > 100 && size < Infinity
  if (values !== undefined && (mustSend || (size < 100 && chance.happens(0.3)))) return `?${values.push(value)}`
  if (mustSend) return '1e22'
  const literal = literalOf(value)
  if (literal.includes('\0')) return `(${literal.replace('\0', "' || char(0) || '")})`
  return literal.startsWith('-') ? `(${literal})` : literal
}

const column = (scope: Scope): string => {
  const columns = scope.columns.filter((one) => !isVolatile(one))
  return columns.length === 0 ? expand(scope, '{small}') : pick(scope.chance, columns).name
}

/** A subquery from a template, in which `{from}` is a table, `{key}` its key and `{search}` a condition. */
const subquery =
  (template: string, otherwise: string) =>
  (scope: Scope, depth: number): string => {
    if (scope.tables.length === 0) return expand(scope, otherwise, 0)
    const [table, alias] = [pick(scope.chance, scope.tables), `s${nextSerial(scope)}`]
    // A node first tries a write with nested scans in a process of its own, which takes as long as a hundred statements.
    const search = scope.chance.happens(0.03) ? '{bool}' : '{key} IN ({small}, 4) AND {bool}'
    const text = template
      .replace('{search}', search)
      .replace('{from}', `${table.name} ${alias}`)
      .replaceAll('{key}', `${alias}.id`)
    return expand(withColumns(scope, table, alias), text, Math.min(depth - 1, 1))
  }

/** Kinds that depend on the scope. */
const SPECIAL: Readonly<Record<string, (scope: Scope, depth: number) => string>> = {
  column,
  notReal: (scope) => {
    const name = column(scope)
    return `iif(typeof(${name}) = 'real', NULL, ${name})`
  },
  subquery: subquery('(SELECT {any} FROM {from} WHERE {search} ORDER BY {key} LIMIT 1)', '{any}'),
  count: subquery('(SELECT count(*) FROM {from} WHERE {search})', '{small}'),
  exists: subquery('EXISTS (SELECT 1 FROM {from} WHERE {search})', '{bool}'),
  member: subquery('({small} IN (SELECT {key} FROM {from} WHERE {search}))', '{bool}'),
}
