import { setTimeout as pause } from 'node:timers/promises'
import { eventually } from '@dbcluster/testkit'
import { always, type Fault } from '../fault.js'

/** Enough to outnumber the clients, also on a busy machine. Their reads share entries of the Raft log. */
const READERS = 24
const PAUSE_MS = 100
const WAIT = { limitMs: 15_000, everyMs: 500 } as const

/** A follower's node gets most requests of a database, so that the leader moves there while the clients go on. */
export const shiftLoad: Fault = {
  name: 'shift-load',
  refusal: always,
  strike: async (field, begin) => {
    const database = field.random.pick(field.databases)
    const [leader, holders] = [await field.leaderOf(database), await field.holdersOf(database)]
    const target = field.random.shuffle(field.members).find((member) => member !== leader && holders.includes(member))
    if (target === undefined) return
    begin(`${database} to ${target.name}`)
    const read = { op: 'query', database, statement: { sql: 'SELECT 1' }, consistency: 'strong' } as const
    let isOver = false
    const readers = Array.from({ length: READERS }, async () => {
      while (!isOver) await Promise.allSettled([field.cluster.line.ask(target.peerId, read), pause(PAUSE_MS)])
    })
    // The balance of leaders, an open transaction or an earlier move may keep the leader where it is.
    await eventually('the leader moves', async () => (await field.leaderOf(database)) === target, WAIT).catch(() =>
      field.note(`the leader of ${database} has not followed its load`),
    )
    isOver = true
    await Promise.all(readers)
  },
}
