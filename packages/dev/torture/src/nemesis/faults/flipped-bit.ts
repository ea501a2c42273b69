import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { eventually, flipBit } from '@dbcluster/testkit'
import { always, type Fault } from '../fault.js'
import type { Field } from '../field.js'
import { allServe, crowdIsWhole, PATIENCE } from '../settle.js'

/**
 * One bit flips in a replica of a busy database, and one in a replica of a sleeping one. A scrub must leave all their replicas sound.
 * Reads may show damage in the SQLite file of an awake replica, so the busy one gets it in its snapshot.
 */
export const flippedBit: Fault = {
  name: 'flipped-bit',
  refusal: always,
  strike: async (field, begin) => {
    const { random, cluster } = field
    await Promise.all([allServe(field), crowdIsWhole(field)])
    const [busy, sleeping] = [random.pick(field.databases), random.pick(field.crowd)]
    const flip = (database: string, files: RegExp): Promise<string> =>
      eventually(
        `a bit of ${database} flips`,
        async () => {
          const member = random.pick(await field.holdersOf(database))
          const isAwake = member.node.rqliteds().some((one) => one.database === `${cluster.app}_${database}`)
          const directory = member.replicaDirectory(cluster.app, database)
          const names = readdirSync(directory, { recursive: true, encoding: 'utf8' }).sort()
          const name = random.pick(names.filter((one) => (isAwake ? SNAPSHOT : files).test(one)))
          const at = flipBit(join(directory, name), (bits) => random.integer(0, bits - 1))
          return `${database} on ${member.name}, ${name} at ${at}`
        },
        PATIENCE,
      )
    begin(`${await flip(busy, SNAPSHOT)}; ${await flip(sleeping, ANY_FILE)}`)
    for (const database of [busy, sleeping])
      await eventually(`all replicas of ${database} are sound`, () => isSound(field, database), PATIENCE)
    await Promise.all([allServe(field), crowdIsWhole(field)])
  },
}

const SNAPSHOT = /rsnapshots\/.*\.db$/
const ANY_FILE = /(\.db|db\.sqlite|meta\.json|member\.json|stopped\.json)$/

const isSound = async ({ cluster, members, random }: Field, database: string): Promise<boolean> => {
  const [{ peerId }, operator] = [random.pick(members), { credential: cluster.operatorToken() }]
  const { id } = await cluster.line.ask(peerId, { op: 'scrub', name: `${cluster.app}_${database}` }, operator)
  const { sound, total } = await eventually(
    `the scrub of ${database} ends`,
    async () =>
      (await cluster.line.ask(peerId, { op: 'scrubStatus' }, operator)).requested.find(
        (one) => one.id === id && one.state !== 'running',
      ),
    PATIENCE,
  )
  return sound >= 3 && sound === total
}
