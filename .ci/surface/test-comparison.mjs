/** Shows that the comparison fails when it should, and only then. */
import { compareRecords } from './compare.mjs'

/** A file of today's surface, what is removed from it, and the fault that must be reported. */
const REMOVALS = [
  ['sdk', 'const createClient:', 'createClient is gone'],
  ['commands', '"--nodes"', 'dbcluster dev(flags).--nodes is gone'],
  ['routes', '"GET /v1/database/list"', 'GET /v1/database/list is gone'],
  ['configuration', 'max_databases', 'node(given).database.max_databases is gone'],
  ['errors', 'SQL_ERROR', 'SQL_ERROR is gone'],
  ['metrics', 'dbcluster_node_members', 'dbcluster_node_members is gone'],
]

/** The type of an export `f` before and after, and the faults. After `;` stand named types. */
const CHANGES = [
  ['(a: string) => void', '(a: string | number, b?: number) => number', ''],
  ['(a: string) => void', '(a: string, b: number) => void', 'f(b) is new and required'],
  ['(a: string | number) => void', '(a: string) => void', 'f(a) is no longer number'],
  ['(a: { x?: string }) => void', '(a: { x?: string; y?: string }) => void', ''],
  ['(a: { x?: string }) => void', '(a: { y?: string }) => void', 'f(a).x is gone'],
  ['(a: { x?: string }) => void', '(a: { x: string }) => void', 'f(a).x is now required'],
  ['() => { x: string }', '() => { x: string; y: string }', ''],
  ['() => { x: string }', '() => { x?: string }', 'f().x may now be absent'],
  ['() => Promise<string>', '() => Promise<string | undefined>', 'f() may now be undefined'],
  ['() => Array<string>', '() => Array<number>', 'f() is no longer string'],
  ['() => "a" | "b"', '() => "a" | "b" | "c"', ''],
  ['(a: { op: "a" } | { op: "b" }) => void', '(a: { op: "a" } | { op: "c" }) => void', 'f(a)[op=b] is gone'],
  ['(on: (x: string) => void) => void', '(on: (x: string, more: number) => void) => void', ''],
  ['(on: (x: string) => void) => void', '(on: () => void) => void', 'f(on)(x) is gone'],
  ['{ new (a: string): {} }', '{}', 'f can no longer be called'],
  ['() => A; type A = { next?: A }', '() => B; type B = { next?: B }', ''],
  ['() => A; type A = { next?: A; x: string }', '() => A; type A = { next?: A }', 'A.x is gone'],
]

const faultsOf = (before, after) =>
  compareRecords(before, after)
    .map(({ path, what }) => `${path} ${what}`)
    .join('; ')

const recordOf = (text) => {
  const [type, ...named] = text.split('; type ')
  return { a: `declare module 'a' { const f: ${type} }${named.map((one) => `\ntype ${one}`).join('')}` }
}

const differs = (change, found, expected) =>
  found === expected ? [] : [`${change}: expected "${expected}", found "${found}"`]

/** Adds its checks to a report. @param surface today's, as texts by file */
export const testComparison = async (report, surface) => {
  await report.check('the comparison notices a removed export, flag, route, key, code and metric', () =>
    REMOVALS.flatMap(([file, name, expected]) => {
      const renamed = surface[file].replace(name, name.replace(/\w(?=\W*$)/, '_'))
      return differs(name, faultsOf({ [file]: surface[file] }, { [file]: renamed }), expected)
    }),
  )
  await report.check('the comparison distinguishes additions from incompatible changes', () =>
    CHANGES.flatMap(([before, after, expected]) =>
      differs(`${before} to ${after}`, faultsOf(recordOf(before), recordOf(after)), expected),
    ),
  )
}
