import { whileResumed } from '@dbcluster/testkit'
import type { Result, Row } from '../many/measure-rows.js'
import { STALL_MS } from '../many/within.js'
import { Cell } from './cell.js'
import { compare } from './size-report.js'
import type { Subject } from './subject.js'
import { BY_KEY, INSERTS, idsTo, openInserts } from './works.js'

const TRANSACTIONS = 5
const WRITES = 3
const LONG_FACTOR = 10
const LONG_TARGET = 12

/** The mean growth of the Raft log for a transaction that reads, writes three times and commits. */
export const entriesRow = (subject: Subject): Row => ({
  title: `Raft log of one open transaction at ${subject.megabytes} MB`,
  unit: 'entries',
  target: { max: 1 },
  measure: async (figures) => {
    const transact = () =>
      subject.db.transaction(async (transaction) => {
        await transaction.execute('SELECT sum(n) FROM users')
        for (const id of idsTo(WRITES)) await transaction.execute(`${BY_KEY} RETURNING n`, [id])
      })
    await transact()
    const before = await lastLogIndex(subject)
    for (let done = 0; done < TRANSACTIONS; done += 1) await transact()
    figures.value = ((await lastLogIndex(subject)) - before) / TRANSACTIONS
    figures.base = 1
  },
})

const lastLogIndex = async ({ node, db }: Subject): Promise<number> => {
  const rqlited = node.rqliteds().find(({ database }) => database.endsWith(db.name))
  if (rqlited === undefined) throw new Error(`${db.name} has no rqlited`)
  // The node pauses a quiet rqlited.
  return whileResumed([rqlited], async () => {
    const init = { headers: rqlited.headers, signal: AbortSignal.timeout(STALL_MS) }
    const response = await fetch(`http://127.0.0.1:${rqlited.httpPort}/status`, init)
    const { store } = (await response.json()) as { store: { raft: { last_log_index: number | string } } }
    return Number(store.raft.last_log_index)
  })
}

/** One long transaction between short ones. */
export const longResults = async (subject: Subject): Promise<readonly Result[]> => {
  const cellOf = (count: number) => new Cell(`${count} inserts`, subject.node.pid, openInserts(subject, count))
  const [short, long] = [cellOf(INSERTS), cellOf(LONG_FACTOR * INSERTS)]
  await short.turn(0, { isWarmUp: true })
  for (const cell of [short, short, long, short]) if (short.failure === undefined) await cell.turn(0)
  const title = `open transaction at ${subject.megabytes} MB: 10,000 inserts to 1,000`
  return compare({ title, max: LONG_TARGET, figures: ['processorMs', 'elapsedMs'] }, long, short)
}
