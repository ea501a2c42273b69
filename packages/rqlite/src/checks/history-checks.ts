import { join } from 'node:path'
import type { LogEntry } from '@dbcluster/protocol'
import type { ReplicaLogRead } from '../history/replica-logs.js'
import { decodeCommand } from '../internals/command.js'
import type { Check } from './check.js'
import type { Lab } from './lab.js'
import { DATABASE, expectValue, type LabReplica } from './lab-replica.js'
import { idsIn } from './storage-checks.js'

/* Checks of what the history needs. Without it a node still makes backups, so they protect no data. */

/** Long enough for rqlited to compress its command. */
const LONG_SQL = `INSERT INTO t VALUES (?, ?) -- ${'x'.repeat(10_000)}`

const liveLog: Check = {
  name: 'live-log',
  assumes: 'the node can read each write and its time from its Raft log while it runs, as the history needs',
  protectsData: false,
  async run(lab) {
    const one = await lab.founder()
    const { throughIndex } = await readAfter(lab, one, 0)
    const beganMs = Date.now()
    await one.client.execute([{ sql: LONG_SQL, params: [2, 'two'] }], { transaction: true })
    await one.client.readThroughRaft()
    const { entries } = await readAfter(lab, one, throughIndex)
    const expected = { isTransaction: true, statements: [{ sql: LONG_SQL, args: [2, 'two'] }] }
    const found = entries.map(({ command }) => decodeCommand(command))
    expectValue('the number of writes in the log', found.length, 1)
    expectValue('the log has the statement that was sent', JSON.stringify(found[0]) === JSON.stringify(expected), true)
    const isInTime = ({ appendedAtMs }: LogEntry): boolean => appendedAtMs >= beganMs && appendedAtMs <= Date.now()
    expectValue('the log has the time of the write', entries.every(isInTime), true)
    return undefined
  },
}

const replay: Check = {
  name: 'replay',
  assumes: 'it applies the entries of a log to a copy of a database, as a restore from the history needs',
  protectsData: false,
  async run(lab) {
    const one = await lab.founder()
    const [{ logs }, { signal }, file] = [one.host, lab, join(one.dataDir, 'image.sqlite')]
    let index: number | undefined
    await lab.until('an image is taken', async () => {
      index = (await logs.takeImage(DATABASE, { to: file, signal }))?.index
      return index !== undefined
    })
    await one.write(2)
    // This adds another row each time it is applied.
    await one.client.execute([{ sql: 'INSERT INTO t SELECT sum(id), 0 FROM t' }])
    const { entries } = await readAfter(lab, one, index ?? 0)
    await logs.replay({ file, foreignKeys: true, entries, signal })
    const connection = lab.openFile(file)
    try {
      expectValue('rows after a replay', idsIn(connection), [1, 2, 3])
    } finally {
      connection.close()
    }
    return undefined
  },
}

/** The checks without which a node makes images only. */
export const HISTORY_CHECKS: readonly Check[] = [liveLog, replay]

const readAfter = async (lab: Lab, { host }: LabReplica, afterIndex: number): Promise<ReplicaLogRead> => {
  let read: ReplicaLogRead | undefined
  await lab.until('the log is read', async () => {
    read = await host.logs.read(DATABASE, { afterIndex, maxBytes: 1024 * 1024 })
    return read !== undefined
  })
  return read as ReplicaLogRead
}
