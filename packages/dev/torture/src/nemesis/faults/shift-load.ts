import { setTimeout as pause } from 'node:timers/promises'
import { eventually } from '@dbcluster/testkit'
import { always, type Fault } from '../fault.js'

/** Enough to outnumber the clients, also on a busy machine. Their reads share entries of the Raft log. */
const READERS = 16
const PAUSE_MS = 250
const WAIT = { limitMs: 35_000, everyMs: 1_000 } as const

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
    // On a machine that all clients fill, the reads would be too few to move a leader.
    const others = field.databases.filter((name) => name !== database)
    for (const name of others) field.load.rest(name)
    let isOver = false
    const readers = Array.from({ length: READERS }, async () => {
      while (!isOver) await Promise.allSettled([field.cluster.line.ask(target.peerId, read), pause(PAUSE_MS)])
    })
    // The balance of leaders, an open transaction or an earlier move may keep the leader where it is.
    await eventually('the leader moves', async () => (await field.leaderOf(database)) === target, WAIT).catch(() =>
      field.note(`the leader of ${database} has not followed its load`),
    )
    isOver = true
    for (const name of others) field.load.resume(name)
    await Promise.all(readers)
  },
}
