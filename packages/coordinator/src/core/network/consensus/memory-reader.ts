import type { AcceptorEntry, NodeMessageOf, Roster } from '@dbcluster/protocol'
import type { CoreContext } from '../../context.js'
import { learn } from './acceptor-memory.js'

/** Entries in one message. */
const ENTRIES_PER_PAGE = 200

/**
 * Gathers what a majority of one epoch's acceptors remember, page by page. Whatever that epoch or an earlier one
 * chose is in the result: two majorities of one roster meet, and so do majorities of rosters one change apart.
 */
export class MemoryReader {
  readonly #context: CoreContext
  readonly readId: string
  readonly #roster: Roster
  readonly #entries = new Map<string, AcceptorEntry>()
  readonly #done = new Set<string>()

  /** Asks each acceptor for its first page. */
  constructor(context: CoreContext, roster: Roster) {
    this.#context = context
    this.readId = context.freshId()
    this.#roster = roster
    for (const { peerId } of roster.members) this.#ask(peerId, '')
  }

  /** Takes in one page, and asks for the next. */
  onPage(from: string, { readId, entries, last }: NodeMessageOf<'NODE_ACCEPTOR_PAGE'>): void {
    if (readId !== this.readId) return
    for (const entry of entries) this.#entries.set(entry.name, learn(this.#entries.get(entry.name), entry))
    if (last) this.#done.add(from)
    else this.#ask(from, entries.at(-1)?.name ?? '')
  }

  get complete(): boolean {
    return this.#done.size > this.#roster.members.length / 2
  }

  get entries(): readonly AcceptorEntry[] {
    return [...this.#entries.values()]
  }

  /** Hands over what was gathered, of the names after this one. The receiver asks for the next page by its answer. */
  store(to: string, after: string): void {
    this.#context.send(to, { type: 'NODE_ACCEPTOR_STORE', readId: this.readId, ...pageOf(this.#entries, after) })
  }

  #ask(to: string, after: string): void {
    const { epoch } = this.#roster
    this.#context.send(to, { type: 'NODE_ACCEPTOR_READ', readId: this.readId, epoch, after })
  }
}

/** One page of an acceptor's memory, in the order of names. */
export const pageOf = (
  acceptors: ReadonlyMap<string, AcceptorEntry>,
  after: string,
): { entries: AcceptorEntry[]; last: boolean } => {
  const names = [...acceptors.keys()].filter((name) => name > after).sort()
  const entries = names.slice(0, ENTRIES_PER_PAGE).flatMap((name) => acceptors.get(name) ?? [])
  return { entries, last: names.length <= ENTRIES_PER_PAGE }
}

/** Adds the entries of other acceptors to this node's memory. They are on disk before this node answers. */
export const rememberAll = (context: CoreContext, entries: readonly AcceptorEntry[]): void => {
  for (const entry of entries) {
    const known = context.acceptors.get(entry.name)
    const learnt = learn(known, entry)
    // The remaining members know most entries already. They are not written again.
    if (JSON.stringify(learnt) !== JSON.stringify(known)) context.rememberAcceptor(learnt)
  }
}
