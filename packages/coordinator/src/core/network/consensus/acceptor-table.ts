import { SortedKeys } from '@dbcluster/metadata'
import type { AcceptorEntry } from '@dbcluster/protocol'

/** Entries in one message. */
export const ENTRIES_PER_PAGE = 200

/** What an acceptor remembers, by name. It never forgets a name. */
export class AcceptorTable extends Map<string, AcceptorEntry> {
  readonly #names = new SortedKeys()
  /** Names whose entry records a deletion. `Deletions` removes a name when its deletion is complete. */
  readonly ended = new Set<string>()
  /** Names with an open vote on their deletion. `Endings` removes a name when its vote is settled. */
  readonly unsettled = new Set<string>()

  /** Whether the table needs more than one page. */
  get isLarge(): boolean {
    return this.size > ENTRIES_PER_PAGE
  }

  override set(name: string, entry: AcceptorEntry): this {
    if (!this.has(name)) this.#names.add(name)
    if (entry.deleted) this.ended.add(name)
    if (entry.ending?.settled === false || entry.next?.ending?.settled === false) this.unsettled.add(name)
    return super.set(name, entry)
  }

  all(): readonly AcceptorEntry[] {
    return [...this.values()]
  }

  /** The first entries after this name, in the order of their names. */
  page(after: string): { entries: AcceptorEntry[]; last: boolean } {
    const entries: AcceptorEntry[] = []
    for (const name of this.#names.startingWith('', after)) {
      if (entries.length === ENTRIES_PER_PAGE) return { entries, last: false }
      const entry = this.get(name)
      if (entry !== undefined) entries.push(entry)
    }
    return { entries, last: true }
  }
}
