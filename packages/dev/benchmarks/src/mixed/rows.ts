import type { Heading } from '../many/measure-rows.js'

/** The titles of all that can be measured. */
export const FIGURES = {
  mixed: '5 % inserts',
  mixedBare: '5 % inserts, bare clusters',
  inserts: 'only inserts',
  insertsBare: 'only inserts, bare clusters',
  sdk: '5 % inserts by SDK',
  single: 'single writes',
  singleBare: 'single writes, bare rqlited',
  reads: 'reads, HTTP',
  readsLibsql: 'reads, libSQL',
  readsGateway: 'reads, gateway',
  readsBare: 'reads, bare rqlited',
  mixedStore: '5 % inserts, with a store',
  mixedNoStore: '5 % inserts, without a store',
  insertsStore: 'only inserts, with a store',
  insertsNoStore: 'only inserts, without a store',
  readsOfMany: 'reads of many databases',
  readsOfOne: 'reads of one database',
  idleMany: 'idle with many databases',
  idleOne: 'idle with one database',
  stop: 'the node of the leaders stops',
  kill: 'the node of the leaders is killed',
  freeze: 'the node of the leaders freezes',
} as const

export type FigureName = keyof typeof FIGURES

/** What `--rows` chooses from. */
export const ROW_NAMES = ['1', '2', '3', '4', '5', '6', '7', '8', '9'] as const

/** The numbers of databases. */
export interface Sizes {
  /** Of rows 1 to 3, and 8. */
  readonly databases: number
  /** Of row 7, for each node. */
  readonly led: number
  /** Of row 9. */
  readonly awake: number
}

/** A figure divided by another, or by a constant. A row has one or more of these. */
export interface Ratio extends Heading {
  readonly row: (typeof ROW_NAMES)[number]
  readonly of: FigureName
  readonly to: FigureName | number
}

/** The period of the timing `lan`. */
const PERIOD_MS = 1_000

type Line = readonly [row: Ratio['row'], of: Ratio['of'], to: Ratio['to'], bound: number, title: string]

/** All ratios with their targets, in the order of the rows. */
export const ratiosOf = ({ databases, led, awake }: Sizes): readonly Ratio[] => [
  ...ratios('requests/s', 'min', [
    ['1', 'mixed', 'mixedBare', 1, `5 % inserts over ${databases} databases at random nodes, to as many bare clusters`],
    ['2', 'sdk', 'mixedBare', 1, '5 % inserts through an SDK with all URLs, to the bare clusters'],
    ['3', 'inserts', 'insertsBare', 1, 'only inserts, to the bare clusters'],
    ['4', 'single', 'singleBare', 0.75, "single writes at the leader's node, to bare rqlited"],
    ['5', 'reads', 'readsBare', 1, "reads at the leader's node over HTTP, to bare rqlited"],
    ['5', 'readsLibsql', 'readsBare', 1, "reads at the leader's node over libSQL, to bare rqlited"],
    ['6', 'readsGateway', 'readsBare', 0.5, 'reads through a gateway, to bare rqlited'],
  ]),
  ...ratios('ms', 'max', [
    ['7', 'stop', PERIOD_MS, 1, `longest wait of a write when the leader of ${led} databases stops, to a period`],
    ['7', 'kill', PERIOD_MS, 3, 'the same when it is killed'],
    ['7', 'freeze', PERIOD_MS, 4, 'the same when it freezes'],
  ]),
  ...ratios('requests/s', 'min', [
    ['8', 'mixedStore', 'mixedNoStore', 0.9, '5 % inserts with a backup store, to those without'],
    ['8', 'insertsStore', 'insertsNoStore', 0.9, 'only inserts with a backup store, to those without'],
    ['9', 'readsOfMany', 'readsOfOne', 0.8, `reads over ${awake} databases, to reads of one`],
  ]),
  ...ratios('% of a core', 'max', [
    ['9', 'idleMany', 'idleOne', 2, `idle processor time with ${awake} databases, to that with one`],
  ]),
]

const ratios = (unit: string, side: 'min' | 'max', lines: readonly Line[]): readonly Ratio[] =>
  lines.map(([row, of, to, bound, title]) => {
    const target = side === 'min' ? { min: bound } : { max: bound }
    return { row, of, to, title, unit, target }
  })
