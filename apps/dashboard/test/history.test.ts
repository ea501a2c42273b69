import type { HistoryEntry, HistoryPage } from '@dbcluster/client'
import { expect, test } from '@jest/globals'
import { readPages, timelineOf } from '../src/pages/database/history/steps.js'

const timeOf = (second: number): string => new Date(Date.UTC(2030, 0, 1, 0, 0, second)).toISOString()

const write = (index: number, sql = 'INSERT'): HistoryEntry => ({
  position: `1.0.${index}`,
  time: timeOf(index),
  caller: null,
  sql,
  outcome: 'applied',
  rows: 1,
})

test('the timeline joins the writes of a position in the order in which they ran, and puts each gap in its place', () => {
  const gaps = [
    { from: timeOf(9), to: null },
    { from: timeOf(2), to: timeOf(5) },
  ]
  const items = timelineOf({ entries: [write(9, 'second'), write(9, 'first'), write(2)], gaps, cursor: null })
  expect(items.map((item) => ('from' in item ? item : item.writes.map(({ sql }) => sql)))).toEqual([
    gaps[0],
    ['first', 'second'],
    gaps[1],
    ['INSERT'],
  ])
})

test('a search goes on through empty pages, and shows a gap once', async () => {
  const gaps = [{ from: timeOf(2), to: timeOf(5) }]
  const pages: Readonly<Record<string, HistoryPage>> = {
    first: { entries: [], gaps, cursor: 'second' },
    second: { entries: [write(1)], gaps, cursor: null },
  }
  expect(await readPages(async ({ cursor = 'first' }) => pages[cursor] as HistoryPage, undefined, 50)).toEqual(
    pages.second,
  )
})

test('a search that finds nothing ends after ten requests, with the cursor to go on', async () => {
  const fetchPage = async ({ cursor }: { cursor: string | undefined }) => ({
    entries: [],
    gaps: [],
    cursor: String(Number(cursor) + 1),
  })
  expect((await readPages(fetchPage, '0', 50)).cursor).toBe('10')
})
