import { type HistoryEntry, type HistoryRequest, parsePosition } from '@dbcluster/protocol'
import { afterEach, expect, jest, test } from '@jest/globals'
import { checkBackups } from '../src/commands/backup/check.js'
import { readWords } from '../src/commands/db/history.js'
import { type FetchPage, HistoryFollower, readHistory } from '../src/commands/db/history-pages.js'
import { chooseState } from '../src/commands/db/restore.js'
import type { BackupLine } from '../src/connection/backup-line.js'
import { describeRestored } from '../src/terminal/describe-restored.js'
import { HistoryTable, toSafeJson } from '../src/terminal/history-text.js'

afterEach(() => void jest.restoreAllMocks())

const timeOf = (second: number): string => new Date(Date.UTC(2030, 0, 1, 0, 0, second)).toISOString()
const SHOP = { name: 'shop', app: 'app', database: 'shop' }
const DONE = { transfer: 't', phase: 'done', bytes: null } as const

const write = (index: number, over: Partial<HistoryEntry> = {}): HistoryEntry => ({
  position: `1.0.${index}`,
  time: timeOf(index),
  caller: 'key:k3',
  sql: 'INSERT',
  outcome: 'applied',
  rows: 1,
  ...over,
})

/** A history whose pages read two writes each, so that a search gets empty pages. */
const historyOf = (log: readonly HistoryEntry[]) => {
  const requests: HistoryRequest[] = []
  const indexOf = (position: string): number => parsePosition(position).index
  const fetchPage: FetchPage = async (request) => {
    requests.push(request)
    const { after = '1.0.0', cursor = '1.0.999', match = '', limit = 2 } = request
    const left = log.filter(({ position }) => indexOf(position) > indexOf(after) && indexOf(position) < indexOf(cursor))
    const read = left.toReversed().slice(0, Math.min(2, limit))
    const next = read.length < left.length ? read.at(-1)?.position : undefined
    return { entries: read.filter(({ sql }) => sql.includes(match)), gaps: [], cursor: next ?? null }
  }
  return { requests, fetchPage }
}

const answering = (answer: object) => ({ ask: async () => answer }) as unknown as BackupLine
const positionsOf = ({ entries }: { entries: readonly HistoryEntry[] }) => entries.map(({ position }) => position)

test('a search goes on through empty pages, and stops at its limit', async () => {
  const { fetchPage } = historyOf(
    [1, 2, 3, 4, 5, 6, 7].map((index) => write(index, index < 4 ? { sql: 'DELETE' } : {})),
  )
  const page = await readHistory(fetchPage, { match: 'DELETE', limit: 2 })
  expect([positionsOf(page), page.cursor]).toEqual([['1.0.3', '1.0.2'], '1.0.2'])
})

test('a follower gets each write once, also more than its limit, and searches no write twice', async () => {
  const log = [write(1), write(2)]
  const { fetchPage, requests } = historyOf(log)
  const follower = new HistoryFollower(fetchPage, { match: 'DELETE', limit: 1 })
  expect(positionsOf(await follower.poll())).toEqual([])
  log.push(...[3, 4, 5].map((index) => write(index, { sql: 'DELETE' })), write(6))
  expect(positionsOf(await follower.poll())).toEqual(['1.0.5', '1.0.4', '1.0.3'])
  requests.length = 0
  expect(positionsOf(await follower.poll())).toEqual([])
  expect(requests).toEqual([{ after: '1.0.6', limit: 1 }])
})

test('a follower gets a gap when it opens and when it closes', async () => {
  let to: string | null = null
  const follower = new HistoryFollower(async () => ({ entries: [], gaps: [{ from: timeOf(1), to }], cursor: null }), {
    limit: 1,
  })
  const counts = [(await follower.poll()).gaps.length, (await follower.poll()).gaps.length]
  to = timeOf(2)
  expect([...counts, (await follower.poll()).gaps.length]).toEqual([1, 0, 1])
})

test('the table shows writes and gaps in the order in which they happened', () => {
  const entries = [
    write(12, { outcome: 'unknown', rows: null, caller: null }),
    write(9, { outcome: 'failed', rows: null, error: 'SQL_ERROR', args: { name: "'Ada'" } }),
    write(1, { sql: "DELETE\n  FROM orders WHERE a = 'x  y' AND b = ?", rows: 4_112, args: ['7'] }),
  ]
  const gaps = [
    { from: timeOf(12), to: null },
    { from: timeOf(1), to: timeOf(5) },
  ]
  expect(new HistoryTable().linesOf({ entries, gaps, cursor: null })).toEqual([
    'POSITION  TIME                  CALLER  RESULT             STATEMENT',
    "1.0.1     2030-01-01T00:00:01Z  key:k3  4,112 rows         DELETE FROM orders WHERE a = 'x  y' AND b = ?  -- 7",
    expect.stringMatching(/^GAP: .* from \S+01.000Z to \S+05.000Z/),
    "1.0.9     2030-01-01T00:00:09Z  key:k3  failed: SQL_ERROR  INSERT  -- name = 'Ada'",
    '1.0.12    2030-01-01T00:00:12Z  -       outcome unknown    INSERT',
    expect.stringMatching(/^GAP: .* no image has followed/),
  ])
})

test('no control character of a caller, a statement or an argument reaches the terminal', () => {
  const text = "'\x1b[2J\r\n\x9b\u202e'"
  const page = { entries: [write(1, { caller: text, sql: text, args: { [text]: text } })], gaps: [], cursor: null }
  expect([...new HistoryTable(80).linesOf(page), toSafeJson(page)].join('')).not.toMatch(/[\p{Cc}\u202e]/u)
  expect(JSON.parse(toSafeJson(page))).toEqual(page)
})

test('a database may be called purge, and a purge takes no filter', () => {
  expect(readWords(['purge'], {})).toEqual({ name: 'purge', isPurge: false })
  expect(readWords(['purge', 'purge'], { yes: true })).toEqual({ name: 'purge', isPurge: true })
  expect(() => readWords(['purge', 'shop'], { until: 5 })).toThrow('a purge takes no --until')
  expect(() => readWords(['purge'], { yes: true })).toThrow('only a purge')
  expect(() => readWords(['shop', 'purge'], {})).toThrow('not one name')
  expect(() => readWords(['shop'], { since: 2, until: 1 })).toThrow('later than')
})

test('a replacement needs no preview of a position, and is not offered the present state of its own database', async () => {
  const line = answering({ time: timeOf(5), generation: 2, has_ended: false, is_present: true, notes: [] })
  expect((await chooseState(line, SHOP, { before: '1.0.7', isOverItself: true })).moment).toEqual({ before: '1.0.7' })
  await expect(chooseState(line, SHOP, { isOverItself: true })).rejects.toMatchObject({ code: 'INVALID_REQUEST' })
  expect((await chooseState(line, SHOP, {})).moment).toEqual({})
})

test('the question shows the moment that the node would take, keeps it, and says if it is the present', async () => {
  const preview = { time: timeOf(5), generation: 2, has_ended: false, is_present: true, notes: [] }
  expect(await chooseState(answering(preview), SHOP, { at: Date.parse(timeOf(9)) })).toEqual({
    text: `what shop held at ${timeOf(5)} (generation 2)`,
    moment: { atMs: Date.parse(timeOf(5)) },
    remarks: expect.stringContaining('present state'),
  })
  const ofDeleted = await chooseState(answering({ ...preview, has_ended: true, is_present: false }), SHOP, {})
  expect([ofDeleted.moment, ofDeleted.remarks]).toEqual([{}, ''])
})

test('a restore says the state that it reached, not the image that it began with', () => {
  const backup = { taken_at: timeOf(1), stored_bytes: 1, generation: 2 }
  expect(
    describeRestored({ ...DONE, backup, reached: { position: '2.0.58', time: timeOf(9) }, tables: 1, rows: 10 }),
  ).toBe(`at position 2.0.58, ${timeOf(9)} (generation 2): 10 rows in 1 table`)
  expect(describeRestored({ ...DONE, backup })).toBe(`at ${timeOf(1)} (generation 2)`)
})

test.each([
  [timeOf(5), true, /ok\nshop: the store lacks the writes from .*\n.*replayed: 1,200\n$/],
  [null, false, /OPEN GAP\nshop: the store lacks the writes since /],
])('a check shows a gap that ends at %s, and passes: %s', async (to, passes, text) => {
  const output = jest.spyOn(process.stdout, 'write').mockReturnValue(true)
  const status = {
    ...DONE,
    checked: 1,
    backup: { taken_at: timeOf(0) },
    replayed: 1_200,
    gaps: [{ from: timeOf(1), to }],
  }
  expect(await checkBackups(answering(status), [SHOP], false)).toBe(passes)
  expect(output.mock.calls[0]?.[0]).toMatch(text)
})
