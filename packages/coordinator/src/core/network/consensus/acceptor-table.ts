import { SortedKeys } from '@dbcluster/metadata'
import type { AcceptorEntry } from '@dbcluster/protocol'

/** Entries in one message. */
const ENTRIES_PER_PAGE = 200

/** What an acceptor remembers, by name. */
export class AcceptorTable {
  readonly #entries = new Map<string, AcceptorEntry>()
  readonly #names = new SortedKeys()
  /** Names whose entries say that they ended. `Deletions` takes out those that need no more work. */
  readonly ended = new Set<string>()

  /** Whether a copy of it takes more than one page. */
  get isLarge(): boolean {
    return this.#entries.size > ENTRIES_PER_PAGE
  }

  get(name: string): AcceptorEntry | undefined {
    return this.#entries.get(name)
  }

  set(entry: AcceptorEntry): void {
    if (!this.#entries.has(entry.name)) this.#names.add(entry.name)
    this.#entries.set(entry.name, entry)
    if (entry.deleted) this.ended.add(entry.name)
  }

  all(): readonly AcceptorEntry[] {
    return [...this.#entries.values()]
  }

  /** The first entries after this name, in the order of their names. */
  page(after: string): { entries: AcceptorEntry[]; last: boolean } {
    const entries: AcceptorEntry[] = []
    for (const name of this.#names.startingWith('', after)) {
      if (entries.length === ENTRIES_PER_PAGE) return { entries, last: false }
      const entry = this.#entries.get(name)
      if (entry !== undefined) entries.push(entry)
    }
    return { entries, last: true }
  }
}
