import {
  type Accepted,
  type AcceptorEntry,
  type AcceptorMemory,
  type Ballot,
  compareBallots,
  type Decree,
} from '@dbcluster/protocol'
import { blankMemory, memoryOf, newestGeneration, withMemory } from './acceptor-memory.js'
import type { EndState } from './end-state.js'

/** Which decree of a name a message is about, and under which ballot. */
export interface Slot {
  readonly name: string
  readonly generation: number
  readonly ballot: Ballot
  /** The generation that lives until a cluster of this one is chosen. @default none does */
  readonly after?: number
}

/** What an acceptor answers: its vote, or why it may not give one. */
export type Verdict =
  | {
      readonly granted: true
      /** What it remembers of the name from now on. */
      readonly entry: AcceptorEntry
      /** What it remembers of this generation. */
      readonly memory: AcceptorMemory
    }
  /** It has promised this ballot. Without one, nothing can be decided any more: the generation is over, or has its cluster. */
  | { readonly granted: false; readonly highest?: Ballot }

/** What speaks for this slot's generation; undefined when that is over. */
const memoryFor = (known: AcceptorEntry | undefined, { name, generation }: Slot): AcceptorMemory | undefined => {
  const memory = memoryOf(known, generation)
  if (memory?.deleted || (memory === undefined && newestGeneration(known) > generation)) return undefined
  return memory ?? blankMemory(name, generation)
}

const grant = (known: AcceptorEntry | undefined, { after = 0 }: Slot, memory: AcceptorMemory): Verdict => ({
  granted: true,
  entry: withMemory(known, memory, after),
  memory,
})

/**
 * Phase 1 (Lamport, "Paxos Made Simple"): promises to accept nothing below this ballot. The answer must carry
 * `memory.accepted`, and the entry must be on disk before it is given.
 */
export const promise = (known: AcceptorEntry | undefined, slot: Slot): Verdict => {
  const memory = memoryFor(known, slot)
  if (memory === undefined) return { granted: false }
  if (compareBallots(slot.ballot, memory.promised) <= 0) return { granted: false, highest: memory.promised }
  return grant(known, slot, { ...memory, promised: slot.ballot })
}

/**
 * Phase 2. The first vote (`established: false`) reserves: a higher ballot may still choose another cluster, since no
 * write can have been acknowledged. The second (`established: true`) chooses: a majority of them is
 * final, and every later promise quorum meets at least one.
 */
export const accept = (
  known: AcceptorEntry | undefined,
  slot: Slot,
  vote: { readonly decree: Decree; readonly established: boolean },
): Verdict => {
  const memory = memoryFor(known, slot)
  if (memory === undefined) return { granted: false }
  if (compareBallots(slot.ballot, memory.promised) < 0) return { granted: false, highest: memory.promised }
  const before = memory.accepted
  const sameCluster = before?.decree.clusterId === vote.decree.clusterId
  if (before?.established && !sameCluster && compareBallots(slot.ballot, before.ballot) === 0) return { granted: false }
  const accepted: Accepted = {
    ballot: slot.ballot,
    decree: vote.decree,
    established: vote.established || (sameCluster && before?.established === true),
  }
  return grant(known, slot, { ...memory, promised: slot.ballot, accepted })
}

/** The entry with the state of the vote on the end of a generation; undefined if a later generation has lived since. */
export const withEndState = (
  known: AcceptorEntry | undefined,
  { name, generation }: Omit<Slot, 'ballot'>,
  ending: EndState,
): AcceptorEntry | undefined => {
  const before = memoryOf(known, generation)
  const memory = { ...(before ?? blankMemory(name, generation)), ending }
  if (known === undefined || before !== undefined || newestGeneration(known) < generation)
    return withMemory(known, memory, 0)
  // A proposer that had missed this generation may have asked about a later one.
  return known.next === undefined && !known.deleted ? { ...memory, next: known } : undefined
}

/** Remembers that a generation ended: the only value that slot can take, so no ballot is needed. */
export const end = (known: AcceptorEntry | undefined, { name, generation }: Omit<Slot, 'ballot'>): AcceptorEntry => {
  const memory = memoryOf(known, generation)
  if (known !== undefined && memory === undefined && newestGeneration(known) > generation) return known
  const ended = { ...(memory ?? blankMemory(name, generation)), deleted: true }
  // What lived before the newest generation has been replaced by it.
  return generation === newestGeneration(known) ? ended : withMemory(known, ended, 0)
}
