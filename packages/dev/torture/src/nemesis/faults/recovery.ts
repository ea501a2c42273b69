import { randomUUID } from 'node:crypto'
import { rm } from 'node:fs/promises'
import { eventually } from '@dbcluster/testkit'
import type { Member } from '../../cluster/member.js'
import { always, type Fault } from '../fault.js'
import type { Field } from '../field.js'
import { allServe, hasVoters, PATIENCE, withVotersOnDisk } from '../settle.js'

const ASK_LIMIT_MS = 5_000
/** A node gives a recovery 29 s. */
const RECOVER_LIMIT_MS = 35_000

/**
 * Two of the three replicas of a database are lost, and an operator recovers it from the third. By design, a recovery loses
 * the writes that the survivor lacks. So the survivor gets every acknowledged write first, and the checks stay as strict as ever.
 */
export const recoverDatabase: Fault = {
  name: 'recover-database',
  refusal: always,
  strike: async (field, begin) => {
    const database = field.random.pick(field.databases)
    await allServe(field)
    const survivor = await eventually(
      `a replica of ${database} has its voters on disk`,
      async () => field.random.shuffle(await withVotersOnDisk(field, database))[0],
      PATIENCE,
    )
    const lost = await loseMajority(field, database, survivor)
    if (lost.length !== 2 || !(await hasVoters(field, database, survivor, [survivor, ...lost]))) {
      field.note(`${database} is not recovered: the balancer moved one of its replicas meanwhile`)
      return field.start(lost)
    }
    begin(`${database} from ${survivor.name}, without ${lost.map(({ name }) => name).join(' ')}`)
    try {
      // One old replica returns with its node. Two would be a majority, which may acknowledge writes until it hears of the recovery.
      for (const member of lost.slice(1))
        await rm(member.replicaDirectory(field.cluster.app, database), { recursive: true, force: true, maxRetries: 3 })
      await recover(field, database, survivor)
    } finally {
      await field.start(lost)
    }
    await allServe(field)
  },
}

/** Cuts the power of the other replicas' nodes at a moment when the survivor has every acknowledged write. @returns those nodes */
const loseMajority = async (field: Field, database: string, survivor: Member): Promise<readonly Member[]> => {
  field.load.rest(database)
  try {
    await eventually(`the operations on ${database} end`, () => field.load.isIdle(database), PATIENCE)
    if (!(await writeThrough(field, database, survivor))) return []
    const lost = (await field.holdersOf(database)).filter((member) => member !== survivor)
    await Promise.all(lost.map((member) => member.powerCut()))
    return lost
  } finally {
    field.load.resume(database)
  }
}

/** Does what `dbcluster db recover` does. The node refuses as long as its replica still believes in a leader. */
const recover = async (field: Field, database: string, survivor: Member): Promise<void> => {
  const order = { op: 'recover', database, confirm: database } as const
  const isRecovered = async (): Promise<boolean> => {
    const result = await field.cluster.line.ask(survivor.peerId, order, { timeoutMs: RECOVER_LIMIT_MS })
    if (!result.recovered) throw new Error(JSON.stringify(result))
    return true
  }
  await eventually(`${database} is recovered from ${survivor.name}`, isRecovered, PATIENCE)
  await writeThrough(field, database, survivor)
}

/** Writes a row that no client reads, and waits until this node's own replica has it. That replica then has all earlier writes too. @returns false if the replica has moved away */
const writeThrough = async (field: Field, database: string, member: Member): Promise<boolean> => {
  const [{ line }, { peerId, name }] = [field.cluster, member]
  const args = [`marker-${randomUUID()}`]
  const write = { sql: 'INSERT OR IGNORE INTO registers (key, value) VALUES (?, 0)', args }
  const read = { sql: 'SELECT 1 FROM registers WHERE key = ?', args }
  const options = { timeoutMs: ASK_LIMIT_MS }
  const hasIt = async (): Promise<'written' | 'moved' | undefined> => {
    await line.ask(peerId, { op: 'execute', database, statement: write }, options)
    const answer = await line.answer(peerId, { op: 'query', database, statement: read, consistency: 'none' }, options)
    if (answer.meta.servedBy === peerId) return answer.result.rows.length === 1 ? 'written' : undefined
    return (await field.holdersOf(database)).includes(member) ? undefined : 'moved'
  }
  return (await eventually(`a write to ${database} reaches the replica on ${name}`, hasIt, PATIENCE)) === 'written'
}
