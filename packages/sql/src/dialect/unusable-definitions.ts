import { callAt } from '../determinism/calls.js'
import { type Source, sourceOf } from '../determinism/source.js'
import type { SchemaRow } from '../determinism/table-definition.js'
import { asciiLower } from '../identifier.js'
import type { Engine } from './engine.js'
import { missingFunction } from './missing-functions.js'

/**
 * The views that call a function which an engine lacks, also through an earlier view. Reads can use them, and rqlited cannot.
 * @returns the name of that function, by the name of the view; both in lower case
 */
export const unusableViews = (definitions: readonly SchemaRow[], engine: Engine): ReadonlyMap<string, string> => {
  const views = new Map<string, string>()
  for (const { type, name, sql } of definitions) {
    if (type !== 'view') continue
    const source = sourceOf(sql)
    const missing = missingCall(source, engine) ?? views.get(usedView(source, views) ?? '')
    if (missing !== undefined) views.set(asciiLower(name), missing)
  }
  return views
}

/** The first function that a text seems to call, and an engine lacks. */
export const missingCall = (source: Source, engine: Engine): string | undefined => {
  const { length } = source.tokens
  for (let at = 0; at < length; at++) {
    // Behind these, a name with parentheses is a view with its columns, or a table.
    if (source.type(at + 1) !== 'lparen' || ['VIEW', 'ON'].includes(source.keyword(at - 1))) continue
    const name = source.name(at)
    if (missingFunction(engine, name) !== undefined && callAt(source, at, length) !== undefined) return name
  }
  return undefined
}

/** The first of these views that a text names behind FROM or JOIN. */
export const usedView = (source: Source, views: ReadonlyMap<string, string>): string | undefined => {
  const isUse = (at: number): boolean => /^(?:FROM|JOIN)$/.test(source.keyword(at - 1)) && views.has(source.name(at))
  const at = views.size === 0 ? -1 : source.tokens.findIndex((_, one) => isUse(one))
  return at < 0 ? undefined : source.name(at)
}
