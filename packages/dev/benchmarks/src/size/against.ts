import type { Result } from '../many/measure-rows.js'
import { post } from '../post.js'
import { Cell, type Work } from './cell.js'
import type { SizeConfig } from './options.js'
import { compare } from './size-report.js'
import { createSubject, expectValue, type Subject, startHost } from './subject.js'
import { idsTo } from './works.js'

/** "No slower", with room for noise. */
const TARGET = 1.1
/** A difference of a tenth needs longer turns than the other targets. */
const TURN_FACTOR = 2
const LOADS = [
  { callers: 1, count: 20 },
  { callers: 32, count: 128 },
] as const
/** Each row begins with `n = 1`. `n` is its value afterwards, and 0 for a deleted row. */
const STATEMENTS = [
  { name: 'SELECT', sql: 'SELECT * FROM orders WHERE id = ?', needsRows: true, n: 1 },
  { name: 'INSERT', sql: 'INSERT INTO orders VALUES (?, 1)', needsRows: false, n: 1 },
  { name: 'UPDATE', sql: 'UPDATE orders SET n = n + 1 WHERE id = ?', needsRows: true, n: 2 },
  { name: 'DELETE', sql: 'DELETE FROM orders WHERE id = ?', needsRows: true, n: 0 },
] as const

/** Reads and writes by key on a table that a foreign key refers to, here and with another program. Both nodes are new, so they are equally warm. */
export const againstResults = async (
  program: string,
  { megabytes, runs, seconds }: SizeConfig,
): Promise<readonly Result[]> => {
  await using ours = await startHost()
  await using theirs = await startHost({ program })
  const size = Math.max(...megabytes)
  const [here, there] = [await createSubject(ours, size), await createSubject(theirs, size)]
  const pairs = LOADS.flatMap((load) =>
    STATEMENTS.map((statement) => {
      const title = `\`${statement.name}\` by key, ${load.callers} at a time`
      const cellOf = (subject: Subject, where: string) =>
        new Cell(`${title}, ${where}`, subject.node.pid, workOf(subject, statement, load))
      return {
        title: `${title}, to the other checkout`,
        cells: [cellOf(here, 'here'), cellOf(there, 'there')] as const,
      }
    }),
  )
  for (let run = 0; run <= runs; run += 1) {
    for (const { cells } of pairs) await cells[0].turnBeside(cells[1], TURN_FACTOR * seconds, { isWarmUp: run === 0 })
  }
  return pairs.flatMap(({ title, cells }) =>
    compare({ title, max: TARGET, figures: ['processorMs', 'elapsedMs'] }, ...cells),
  )
}

const workOf = (
  { cluster, node, db }: Subject,
  { name, sql, needsRows, n }: (typeof STATEMENTS)[number],
  { callers, count }: (typeof LOADS)[number],
): Work => {
  const [url, headers] = [
    `${node.url}/v1/database/${name === 'SELECT' ? 'query' : 'exec'}`,
    { 'x-api-key': cluster.key },
  ]
  const call = async (first: number): Promise<void> => {
    for (let id = first; id <= count; id += callers) await post(url, { database: db.name, sql, args: [id] }, headers)
  }
  const fill = `INSERT INTO orders VALUES ${idsTo(count)
    .map((id) => `(${id}, 1)`)
    .join()}`
  return {
    count,
    prepare: () => db.transaction(['DELETE FROM orders', ...(needsRows ? [fill] : [])]),
    run: () => Promise.all(idsTo(callers).map(call)),
    check: () => expectValue(db, 'SELECT coalesce(sum(n), 0) FROM orders', n * count),
  }
}
