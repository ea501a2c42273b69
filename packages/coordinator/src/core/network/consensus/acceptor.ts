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
  /** The generation of the existing database that this generation would replace. @default none */
  readonly after?: number
}

/** What an acceptor answers: its vote, or why it may not give one. */
export type Verdict =
  | {
      readonly granted: true
      /** The acceptor's new entry for the name. */
      readonly entry: AcceptorEntry
      /** The part of `entry` for the requested generation. */
      readonly memory: AcceptorMemory
    }
  /** A refusal. `highest` is the ballot that the acceptor has promised. If it is absent, the generation has ended or already has its cluster. */
  | { readonly granted: false; readonly highest?: Ballot }

/** The acceptor's memory of the slot's generation; undefined if that generation has ended. */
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
 * Phase 2, which has two votes. The first (`established: false`) only reserves the cluster. A higher ballot may still choose
 * another cluster, because no write has been acknowledged yet. The second (`established: true`) is final once a majority has cast
 * it, because every later majority of promises includes one of these votes.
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

/** Stores the state of a vote on a deletion in the entry; undefined if a later generation has replaced this one. */
export const withEndState = (
  known: AcceptorEntry | undefined,
  { name, generation }: Omit<Slot, 'ballot'>,
  ending: EndState,
): AcceptorEntry | undefined => {
  const before = memoryOf(known, generation)
  const memory = { ...(before ?? blankMemory(name, generation)), ending }
  if (known === undefined || before !== undefined || newestGeneration(known) < generation)
    return withMemory(known, memory, 0)
  // The entry may be about a later generation, from a proposer that did not know this one. Keep that memory as `next`.
  return known.next === undefined && !known.deleted ? { ...memory, next: known } : undefined
}

/** Records that a generation is deleted. This needs no ballot, because no competing value is possible. */
export const end = (known: AcceptorEntry | undefined, { name, generation }: Omit<Slot, 'ballot'>): AcceptorEntry => {
  const memory = memoryOf(known, generation)
  if (known !== undefined && memory === undefined && newestGeneration(known) > generation) return known
  const ended = { ...(memory ?? blankMemory(name, generation)), deleted: true }
  // When the newest generation is deleted, also drop the memory of the generation that it replaced.
  return generation === newestGeneration(known) ? ended : withMemory(known, ended, 0)
}
