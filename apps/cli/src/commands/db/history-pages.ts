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

/** A history request in which `limit` is the total number of writes, and not the size of one page. */
export type HistorySelection = HistoryRequest & { readonly limit: number }

/** The maximum number of writes that a command fetches from the history and holds in memory. */
export const WRITES_MAX = 100_000

/**
 * Fetches and joins pages until they contain `limit` writes or the history ends. Only a null cursor marks the end; a page may be empty.
 * The result can exceed `limit`, because writes with the same position in the history are always returned together.
 * @param onPage a callback that runs between two pages, and receives all writes fetched so far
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
    // Remove duplicate gaps, because the page before a gap and the page after it may both report it.
    for (const gap of page.gaps) gaps.set(gap.from, gap)
    cursor = page.cursor
    const soFar = { entries, gaps: [...gaps.values()], cursor }
    if (cursor === null || entries.length >= limit) return soFar
    onPage?.(soFar)
  }
}

/** Polls a database's history. Reports each new write once, and each gap (a range missing from the history) when it appears or changes. */
export class HistoryFollower {
  readonly #fetchPage: FetchPage
  readonly #selection: HistorySelection
  readonly #seenGaps = new Set<string>()
  /** The history position after which the next poll starts. It also advances past writes that did not match the filter. */
  #head: string | undefined
  #limit: number

  constructor(fetchPage: FetchPage, selection: HistorySelection) {
    this.#fetchPage = fetchPage
    this.#selection = selection
    this.#limit = selection.limit
  }

  /** The first call returns the last `limit` writes. Each later call returns the writes since the last successful call. */
  async poll(): Promise<HistoryPage> {
    const { match: _, values: __, ...unfiltered } = this.#selection
    const after = this.#head === undefined ? {} : { after: this.#head }
    // Find the newest write, ignoring the `match` filter. The next poll starts after that write, so non-matching writes are not scanned again.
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
