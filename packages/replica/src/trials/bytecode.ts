import type { ViewOutcome } from '@dbcluster/reader'

/*
 * This module analyzes the output of `EXPLAIN`: the bytecode of a statement, its triggers and its foreign key actions (https://sqlite.org/opcode.html).
 * `EXPLAIN QUERY PLAN` would omit the triggers and the foreign key actions.
 * Bytecode differs between SQLite versions, but only one version matters here: the version that runs the private views.
 */

/** One row of `EXPLAIN`. */
export interface Instruction {
  readonly address: number
  readonly opcode: string
  readonly p1: number
  readonly p2: number
  readonly p3: number
  readonly p4: unknown
  readonly p5: number
}

/** The bytecode of a statement, a trigger or a foreign key action, indexed by address. */
export type Routine = readonly Instruction[]

/** A range of instructions that ends with a jump back to its start. */
export interface Loop {
  readonly first: number
  readonly last: Instruction
  /** The instruction that opened the loop's table or index. Absent for a loop over intermediate results. */
  readonly source: Instruction | undefined
}

const NEXT_ROW = /^(?:Next|Prev|VNext)$/
const OTHER_JUMP = /^(?:SorterNext|Goto)$/
const OPENS_TABLE = /^(?:OpenRead|OpenWrite|ReopenIdx|VOpen)$/

/** Splits the output of `EXPLAIN` into routines. The first routine is the statement itself. Returns no routines if the statement does not compile. */
export const routinesOf = (explained: ViewOutcome | undefined): readonly Routine[] => {
  const routines: Instruction[][] = []
  if (explained === undefined || 'failure' in explained) return routines
  for (const [address, opcode, p1, p2, p3, p4, p5] of explained.rows) {
    if (address === 0) routines.push([])
    routines.at(-1)?.push({ address, opcode, p1, p2, p3, p4, p5 } as Instruction)
  }
  return routines
}

/** The loops of a routine, sorted by the address of their last instruction. */
export const loopsOf = (routine: Routine): readonly Loop[] => {
  const sources = new Map(routine.filter(({ opcode }) => OPENS_TABLE.test(opcode)).map((open) => [open.p1, open]))
  // SQLite puts a routine's setup code at the end, followed by a jump back to the start. Skip that last jump, because it is not a loop.
  return routine.slice(0, -1).flatMap((last) => {
    const isOverRows = NEXT_ROW.test(last.opcode)
    if (last.p2 > last.address || !(isOverRows || OTHER_JUMP.test(last.opcode))) return []
    return [{ first: last.p2, last, source: isOverRows ? sources.get(last.p1) : undefined }]
  })
}

/** The loops that are nested inside another loop. */
export const innerLoops = (loops: readonly Loop[]): readonly Loop[] => {
  let earliest = Number.POSITIVE_INFINITY
  return loops.toReversed().filter(({ first, last }) => {
    const isInner = earliest <= last.address
    earliest = Math.min(earliest, first)
    return isInner
  })
}

/** Whether a loop visits only matching rows: it reads one range of an index, and filters on no other column. */
export const isExactSearch = (routine: Routine, { first, last }: Loop): boolean =>
  routine[first - 1]?.opcode === 'SeekGE' &&
  routine[first]?.opcode === 'IdxGT' &&
  routine.slice(first, last.address).every(({ opcode }) => opcode !== 'Ne')
