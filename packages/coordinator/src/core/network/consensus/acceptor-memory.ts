import { erasedDecree } from '@dbcluster/metadata'
import {
  type Accepted,
  type AcceptorEntry,
  type AcceptorMemory,
  compareBallots,
  ZERO_BALLOT,
} from '@dbcluster/protocol'
import { joinEndStates } from './end-state.js'

/** The memory of a generation before the first request about it. */
export const blankMemory = (name: string, generation: number): AcceptorMemory => ({
  name,
  generation,
  promised: ZERO_BALLOT,
  deleted: false,
})

/** What an acceptor remembers of one generation. */
export const memoryOf = (entry: AcceptorEntry | undefined, generation: number): AcceptorMemory | undefined => {
  if (entry === undefined) return undefined
  const { next, ...first } = entry
  return [first, next].find((memory) => memory?.generation === generation)
}

/** The newest generation that an acceptor was asked about; 0 when it was never asked. */
export const newestGeneration = (entry: AcceptorEntry | undefined): number =>
  entry?.next?.generation ?? entry?.generation ?? 0

/**
 * Stores the memory of one generation in the entry. If a database exists, the entry also keeps the memory of its generation. So
 * nothing is lost if the new generation is never completed.
 * @param after the generation of the existing database; 0 if there is none
 */
export const withMemory = (entry: AcceptorEntry | undefined, memory: AcceptorMemory, after: number): AcceptorEntry => {
  const { name, generation } = memory
  if (entry?.generation === generation) return entry.next === undefined ? memory : { ...memory, next: entry.next }
  const living = entry?.next?.generation === generation ? entry.generation : after
  return living === 0 ? memory : { ...(memoryOf(entry, living) ?? blankMemory(name, living)), next: memory }
}

/** The entry without the settings of erased generations. Those have ended, so no vote depends on them. Returns the same entry if it has none. */
export const erasedEntry = (entry: AcceptorEntry, generation: number): AcceptorEntry => {
  const erased = <M extends AcceptorMemory>(memory: M): M => {
    const { accepted } = memory
    const decree = accepted && erasedDecree(accepted.decree, generation)
    return decree === accepted?.decree ? memory : { ...memory, accepted: { ...accepted, decree } }
  }
  const next = entry.next && erased(entry.next)
  return erased(next === undefined || next === entry.next ? entry : { ...entry, next })
}

/**
 * Merges another acceptor's entry into the known one, during a change of the roster. This only copies knowledge: no proposer
 * counts the result as a vote in the original ballot.
 */
export const learn = (known: AcceptorEntry | undefined, other: AcceptorEntry): AcceptorEntry => {
  if (known === undefined || known === other) return other
  const difference = newestGeneration(known) - newestGeneration(other)
  // Start from the entry with the newer generation. On a tie, prefer an entry without `next`: it knows that the older database has ended.
  const isOtherFirst = difference < 0 || (difference === 0 && other.next === undefined)
  const [first, second] = isOtherFirst ? [other, known] : [known, other]
  const { next, ...memory } = first
  const joined = joinMemories(memory, memoryOf(second, memory.generation))
  return next === undefined ? joined : { ...joined, next: joinMemories(next, memoryOf(second, next.generation)) }
}

const joinMemories = (a: AcceptorMemory, b: AcceptorMemory | undefined): AcceptorMemory => {
  if (b === undefined) return a
  const accepted = laterVote(a.accepted, b.accepted)
  const ending = joinEndStates(a.ending, b.ending)
  return {
    name: a.name,
    generation: a.generation,
    promised: compareBallots(a.promised, b.promised) >= 0 ? a.promised : b.promised,
    deleted: a.deleted || b.deleted,
    ...(accepted === undefined ? {} : { accepted }),
    ...(ending && { ending }),
  }
}

/** The vote with the higher ballot. If both votes are for the same cluster and one is established, the result is established. */
export const laterVote = (a: Accepted | undefined, b: Accepted | undefined): Accepted | undefined => {
  if (a === undefined || b === undefined) return a ?? b
  const [later, earlier] = compareBallots(a.ballot, b.ballot) >= 0 ? [a, b] : [b, a]
  const sameCluster = later.decree.clusterId === earlier.decree.clusterId
  return sameCluster && earlier.established ? { ...later, established: true } : later
}

/** Whether an acceptor has stored the end of a generation, or has taken part in a vote on it whose outcome it does not know. */
export const isEnding = (entry: AcceptorEntry | undefined, generation: number): boolean => {
  const memory = memoryOf(entry, generation)
  return memory?.deleted === true || memory?.ending?.settled === false
}
