import {
  compareHistoryPositions,
  type HistoryEntry,
  type HistoryGap,
  type HistoryPage,
  type HistoryRequest,
  LIMITS,
  parsePosition,
} from '@dbcluster/protocol'

/** Fetches one page of the history of one database. */
export type FetchPage = (request: HistoryRequest) => Promise<HistoryPage>

/** A request whose `limit` counts the writes of all pages. */
export type HistorySelection = HistoryRequest & { readonly limit: number }

/** Most writes that a command holds in memory. */
export const WRITES_MAX = 100_000

/**
 * Fetches and joins pages until they have `limit` writes or the history ends. An empty page is not the end. Writes that share a
 * position stay together.
 * @param onPage called before each further page, with the writes so far
 */
export const readHistory = async (
  fetchPage: FetchPage,
  { limit, ...request }: HistorySelection,
  onPage?: (soFar: HistoryPage) => void,
): Promise<HistoryPage> => {
  const entries: HistoryEntry[] = []
  const gaps = new Map<string, HistoryGap>()
  let cursor = request.cursor ?? null
  for (;;) {
    const size = Math.min(limit - entries.length, LIMITS.historyPage)
    const page = await fetchPage({ ...request, limit: size, ...(cursor !== null && { cursor }) })
    entries.push(...page.entries)
    // Both pages at the borders of a gap may report it.
    for (const gap of page.gaps) gaps.set(gap.from, gap)
    cursor = page.cursor
    const soFar = { entries, gaps: [...gaps.values()], cursor }
    if (cursor === null || entries.length >= limit) return soFar
    onPage?.(soFar)
  }
}

/** Polls a history. It returns each write once, and a gap again only if the gap has changed. */
export class HistoryFollower {
  readonly #fetchPage: FetchPage
  readonly #selection: HistorySelection
  readonly #seenGaps = new Set<string>()
  /** The newest position that was searched, whether it matched or not. */
  #head: string | undefined
  #limit: number

  constructor(fetchPage: FetchPage, selection: HistorySelection) {
    this.#fetchPage = fetchPage
    this.#selection = selection
    this.#limit = selection.limit
  }

  /** The last `limit` writes at first, and then the new ones. After an error, the next call returns what this one missed. */
  async poll(): Promise<HistoryPage> {
    const { match: _, values: __, ...unfiltered } = this.#selection
    const after = this.#head === undefined ? {} : { after: this.#head }
    // Without the newest position, a search that finds nothing would read more of the history at each poll.
    const newest = await readHistory(this.#fetchPage, { ...unfiltered, ...after, limit: 1 })
    const head = newest.entries[0]?.position
    const page =
      head === undefined
        ? newest
        : await readHistory(this.#fetchPage, { ...this.#selection, ...after, limit: this.#limit })
    const found = page.entries[0]?.position
    this.#head = found !== undefined && head !== undefined && isAfter(found, head) ? found : (head ?? this.#head)
    this.#limit = WRITES_MAX
    const gaps = page.gaps.filter((gap) => !this.#seenGaps.has(keyOf(gap)))
    for (const gap of gaps) this.#seenGaps.add(keyOf(gap))
    return { ...page, gaps }
  }
}

const isAfter = (a: string, b: string): boolean => compareHistoryPositions(parsePosition(a), parsePosition(b)) > 0

const keyOf = ({ from, to }: HistoryGap): string => `${from} ${to}`
