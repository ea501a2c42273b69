import type { Samples } from '../samples.js'

/** Processor time in milliseconds. `children` are the spawners, readers, copy processes and the like. */
export type ProcessorTime = Readonly<Record<'nodes' | 'children' | 'rqlited', number>>

/** Several operations of one kind, one after the other. */
export interface Turn {
  /** For each operation, until its database sleeps again. */
  readonly used: ProcessorTime
  /** The times to the answer. A repair has none. */
  readonly answers: Samples
}

/** The processor time of all processes for each operation. */
export const totalMs = ({ used }: Turn): number => used.nodes + used.children + used.rqlited
