import { setTimeout as pause } from 'node:timers/promises'
import { eventually } from '@dbcluster/testkit'
import type { Member } from '../../cluster/member.js'
import { always, type Fault } from '../fault.js'
import type { Field } from '../field.js'

const DAY_MS = 86_400_000
const FAR_MS = 40 * DAY_MS
const PATIENCE = { limitMs: 180_000, everyMs: 250 }

/**
 * The clock of a leader's node is 40 days ahead or behind, after a jump or from a start. Its database expires in 30 days. The nodes must
 * report the clock, delete nothing, and date no backup by it.
 */
export const wrongClock: Fault = {
  name: 'wrong-clock',
  refusal: always,
  strike: async (field, begin) => {
    const { random, cluster } = field
    const database = random.pick(field.databases)
    const [skewMs, restarts] = [random.pick([FAR_MS, -FAR_MS]), random.pick([false, true])]
    const member = (await field.leaderOf(database)) ?? random.pick(field.members)
    const witness = random.pick(field.members.filter((other) => other !== member))
    const expire = (expires_at: string | null) =>
      eventually(
        `the expiry of ${database} is set`,
        () => cluster.line.ask(witness.peerId, { op: 'changeSettings', database, expires_at }),
        PATIENCE,
      )
    await expire('30d')
    const before = await backupTimes(field, witness, database)
    begin(`${member.name}, ${skewMs > 0 ? 'ahead' : 'behind'}${restarts ? ' from its start' : ''}`)
    try {
      if (restarts) await member.node.kill('SIGTERM')
      member.clock.shift(skewMs)
      await field.start([member])
      await eventually(`the clock of ${member.name} is reported`, () => isReported(field, witness, member), PATIENCE)
      await pause(random.integer(3_000, 10_000))
    } finally {
      member.clock.shift(0)
    }
    await eventually('that report ends', async () => !(await isReported(field, witness, member)), PATIENCE)
    const after = await backupTimes(field, witness, database)
    const gone = before.filter((time) => !after.includes(time))
    const misdated = after.filter((time) => Math.abs(Date.parse(time) - Date.now()) > FAR_MS / 2)
    if (gone.length > 0) field.problem(`backups of ${database} were deleted early: ${gone.join(', ')}`)
    if (misdated.length > 0) field.problem(`a wrong clock has dated backups of ${database}: ${misdated.join(', ')}`)
    // This fails if the database has expired: one that a client has created since lacks the setting.
    const { expires_at } = await eventually(
      `${database} is still there`,
      () => cluster.line.ask(witness.peerId, { op: 'settings', database }),
      PATIENCE,
    )
    if (expires_at === null) field.problem(`${database} was deleted 30 days before its expiry`)
    await expire(null)
  },
}

const backupTimes = ({ cluster }: Field, { peerId }: Member, database: string): Promise<readonly string[]> =>
  eventually(
    `the backups of ${database} are listed`,
    async () => (await cluster.line.ask(peerId, { op: 'backupsOf', database })).backups.map(({ taken_at }) => taken_at),
    PATIENCE,
  )

const isReported = async ({ cluster }: Field, witness: Member, { peerId }: Member): Promise<boolean> => {
  const credential = cluster.operatorToken()
  const { problems } = await cluster.line.ask(witness.peerId, { op: 'overview' }, { credential })
  return problems.some(({ condition, node }) => condition === 'DbclusterClockWrong' && node === peerId)
}
