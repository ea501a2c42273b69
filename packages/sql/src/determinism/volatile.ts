import { refusal } from '../refusals.js'
import type { Node } from '../syntax/node.js'
import { tryParse } from '../syntax/parse.js'
import { defaultValueOf } from '../syntax/table-definition.js'
import type { Tree } from '../syntax/tree.js'
import { originalDefault } from './marker.js'
import type { Policy } from './policy.js'
import { rewrite } from './rewrite.js'

/** What a definition must not contain, for an error message. */
export const refuse = (what: string, hint: string, offset?: number): never => {
  throw refusal('NONDETERMINISTIC_SQL', what, hint, offset)
}

/** A policy for texts without parameters that refuses everything; `over` says what it lets pass. */
export const strictPolicy = (where: string, hint: string, over: Partial<Policy> = {}): Policy => {
  const no = (what: string, offset: number): never =>
    refuse(`${what} differs by time and replica, and is not allowed in ${where}`, hint, offset)
  return {
    now: (keyword, offset) => no(keyword === 'now' ? "'now'" : keyword.toUpperCase(), offset),
    lateNow: () => undefined,
    random: (_, offset) => no('random()', offset),
    randomBlob: (_, __, offset) => no('randomblob()', offset),
    uuid: (_, offset, name) => no(`${name}()`, offset),
    connection: (name, _, offset) => no(`${name}()`, offset),
    replica: no,
    parameterForm: () => undefined,
    parameterInteger: () => undefined,
    parameterAgain: () => '?',
    ...over,
  }
}

/**
 * Whether a default's value differs by time or call. A time value that isn't a plain literal is assumed to differ.
 * @throws DbClusterError `NONDETERMINISTIC_SQL` for what could not be written in at an INSERT either
 */
export const isVolatileDefault = (tree: Tree, clause: Node): boolean => {
  let found = false
  const seen = (): string => {
    found = true
    return 'NULL'
  }
  const policy = strictPolicy('a default', 'the node cannot put a value of its own in its place', {
    now: seen,
    lateNow: seen,
    random: seen,
    uuid: seen,
    randomBlob: (_, size, offset) =>
      size === undefined ? refuse('randomblob() of no plain number', 'write randomblob(16)', offset) : seen(),
  })
  rewrite(tree, policy, clause)
  return found
}

/** The expression whose value belongs into a row that omits the column; undefined where SQLite's own default does. */
export const volatileDefaultOf = (tree: Tree, clause: Node): string | undefined => {
  const written = tree.slice(defaultValueOf(clause))
  // A copy of a schema has the default in its stored form.
  const original = written.startsWith('(') ? originalDefault(written.slice(1, -1)) : undefined
  if (original === undefined) return isVolatileDefault(tree, clause) ? written : undefined
  const decoded = tryParse(`ALTER TABLE t ADD c DEFAULT ${original}`)
  const [own] = decoded?.all('default') ?? []
  const isWhole = decoded !== undefined && own !== undefined && decoded.slice(defaultValueOf(own)) === original
  return isWhole && isVolatileDefault(decoded, own) ? original : undefined
}
