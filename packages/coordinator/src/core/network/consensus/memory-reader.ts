import { compareCanonical } from '@dbcluster/metadata'
import type { AcceptorEntry, NodeMessageOf, Roster } from '@dbcluster/protocol'
import type { CoreContext } from '../../context.js'
import { learn } from './acceptor-memory.js'
import { AcceptorTable } from './acceptor-table.js'
import { hashOfPage, lastNameOf, type Page, pageAfter } from './memory-page.js'

/**
 * Reads the memory of a majority of the acceptors, page by page, and copies it to other nodes (the learners). The result includes
 * every decision of this epoch and earlier ones. That holds because two majorities always share a member, even if their rosters
 * differ by one change.
 *
 * One page is in flight to or from each node. Requests may be repeated, so an answer counts only if it advances that node's cursor.
 * Members mostly remember the same. So a request has the hash of this node's own page, and a member with an equal page only confirms that.
 */
export class MemoryReader {
  readonly #context: CoreContext
  readonly readId: string
  readonly #roster: Roster
  readonly #recovers: boolean
  readonly #entries = new AcceptorTable()
  readonly #done = new Set<string>()
  /** For each acceptor that is still being read, the last name received. */
  readonly #reading = new Map<string, string>()
  /** For each of them, the page whose hash went with the last request. */
  readonly #expected = new Map<string, { readonly page: Page; readonly hash: string }>()
  /** The entries and records that each acceptor has confirmed. It need not get them again as a learner. */
  readonly #confirmed = new Map<string, Set<object>>()
  /** For each learner that still needs pages, the last name that it has stored. */
  readonly #storing = new Map<string, string>()
  readonly #stored = new Set<string>()
  /** When a cursor last advanced. Final pages do not count. */
  advancedAtMs = Number.NEGATIVE_INFINITY

  /** Asks each acceptor for its first page. @param recovers also ask the members that may not vote. Their answers prove no majority */
  constructor(context: CoreContext, roster: Roster, recovers = false) {
    this.#recovers = recovers
    this.#context = context
    this.readId = context.freshId()
    this.#roster = roster
    for (const { peerId } of roster.members) this.#read(peerId, '')
  }

  get complete(): boolean {
    return this.#done.size > this.#roster.members.length / 2
  }

  get entries(): readonly AcceptorEntry[] {
    return this.#entries.all()
  }

  /** How many learners have stored all pages. */
  get storedCount(): number {
    return this.#stored.size
  }

  /** Takes in one page, and asks for the next. */
  onPage(from: string, message: NodeMessageOf<'NODE_ACCEPTOR_PAGE'>): void {
    const { readId, sameAs } = message
    const expected = this.#expected.get(from)
    if (sameAs !== undefined && sameAs !== expected?.hash) return
    const page = sameAs === undefined || expected === undefined ? message : expected.page
    const { entries, records = [], last } = page
    const after = lastNameOf(page)
    if (readId !== this.readId || !this.#advance(this.#reading, from, { after, last })) return
    for (const entry of entries) this.#entries.set(entry.name, learn(this.#entries.get(entry.name), entry))
    this.#context.merge(records)
    if (sameAs !== undefined) {
      const confirmed = this.#confirmed.get(from) ?? new Set()
      for (const item of [...entries, ...records]) confirmed.add(item)
      this.#confirmed.set(from, confirmed)
    }
    if (last) this.#done.add(from)
    else this.#read(from, after)
  }

  /** Ends the reading, and begins to send the result to these nodes. */
  handOver(learners: readonly string[]): void {
    this.#reading.clear()
    for (const peerId of learners) this.#store(peerId, '')
  }

  /** A page is on the disk of a learner, which gets the next one. */
  onStored(from: string, { readId, after, last }: NodeMessageOf<'NODE_ACCEPTOR_STORED'>): void {
    if (readId !== this.readId || !this.#advance(this.#storing, from, { after, last })) return
    if (last) this.#stored.add(from)
    else this.#store(from, after)
  }

  /** Repeats the requests that have no answer. */
  retry(): void {
    for (const [peerId, after] of this.#reading) this.#read(peerId, after)
    for (const [peerId, after] of this.#storing) this.#store(peerId, after)
  }

  /** @returns whether the answer advances the node's cursor; false for a duplicate */
  #advance(cursors: Map<string, string>, from: string, { after, last }: { after: string; last: boolean }): boolean {
    const before = cursors.get(from)
    if (before === undefined || (!last && after <= before)) return false
    if (last) cursors.delete(from)
    else this.advancedAtMs = this.#context.nowMs
    return true
  }

  #read(to: string, after: string): void {
    const context = this.#context
    const isRepeat = this.#reading.get(to) === after
    this.#reading.set(to, after)
    // A repeated request keeps its hash, so that a slow answer still counts. The peers of a dormant node may refuse a hash.
    if (!isRepeat && to !== context.self.peerId && context.acceptors.isLarge && !context.isDormant) {
      const page = pageAfter(context, context.acceptors, after)
      this.#expected.set(to, { page, hash: hashOfPage(context, page) })
    }
    const hash = this.#expected.get(to)?.hash
    context.send(to, {
      type: 'NODE_ACCEPTOR_READ',
      readId: this.readId,
      epoch: this.#roster.epoch,
      after,
      ...(hash && { hash }),
      ...(this.#recovers && { recovers: true }),
    })
  }

  #store(to: string, after: string): void {
    this.#storing.set(to, after)
    const page = pageAfter(this.#context, this.#entries, after)
    const [confirmed, lastName] = [this.#confirmed.get(to), lastNameOf(page)]
    // A newcomer serves clients from its admission on, so it must know by then which keys are revoked.
    if (page.last && !this.#context.isMember(to)) this.#context.sendRecords(to, this.#context.table.keys())
    // The last name stays, because the learner answers with it.
    const isNeeded = (item: { readonly name: string }): boolean =>
      item.name === lastName || confirmed?.has(item) !== true
    this.#context.send(to, {
      type: 'NODE_ACCEPTOR_STORE',
      readId: this.readId,
      entries: page.entries.filter(isNeeded),
      ...(page.records && { records: page.records.filter(isNeeded) }),
      last: page.last,
    })
  }
}

/** Adds the entries of other acceptors to this node's memory. They are on disk before this node answers. */
export const rememberAll = (context: CoreContext, entries: readonly AcceptorEntry[]): void => {
  for (const entry of entries) {
    const known = context.acceptors.get(entry.name)
    const learnt = learn(known, entry)
    // The remaining members know most entries already. They are not written again.
    if (known === undefined || compareCanonical(learnt, known) !== 0) context.rememberAcceptor(learnt)
  }
}
