import type { HistoryEntry, HistoryGap, HistoryPage } from '@dbcluster/client'

/** The writes that were committed together, in the order in which they ran. A restore takes all of them or none. */
export interface Step {
  readonly position: string
  readonly time: string
  readonly writes: readonly HistoryEntry[]
}

/** A search that finds little ends after so many requests. The user decides whether it goes on. */
const REQUESTS_MAX = 10

/**
 * Joins pages, also empty ones, until they have `limit` writes.
 * @param cursor where it begins; undefined: at the newest write
 */
export const readPages = async (
  fetchPage: (request: { readonly cursor: string | undefined; readonly limit: number }) => Promise<HistoryPage>,
  cursor: string | undefined,
  limit: number,
): Promise<HistoryPage> => {
  let all = await fetchPage({ cursor, limit })
  for (let requests = 1; requests < REQUESTS_MAX && all.cursor !== null && all.entries.length < limit; requests++) {
    const { entries, gaps } = all
    const page = await fetchPage({ cursor: all.cursor, limit: limit - entries.length })
    const newGaps = page.gaps.filter((gap) => !gaps.some(({ from }) => from === gap.from))
    all = { entries: [...entries, ...page.entries], gaps: [...gaps, ...newGaps], cursor: page.cursor }
  }
  return all
}

/** The steps and the gaps of a page, the newest first. */
export const timelineOf = ({ entries, gaps }: HistoryPage): readonly (Step | HistoryGap)[] => {
  const steps = new Map<string, Step & { readonly writes: HistoryEntry[] }>()
  for (const entry of entries) {
    const { position, time } = entry
    const step = steps.get(position) ?? { position, time, writes: [] }
    step.writes.unshift(entry)
    steps.set(position, step)
  }
  const waiting = [...gaps]
  const items: (Step | HistoryGap)[] = []
  for (const step of steps.values()) {
    while (waiting[0] !== undefined && waiting[0].from >= step.time) items.push(...waiting.splice(0, 1))
    items.push(step)
  }
  return [...items, ...waiting]
}
