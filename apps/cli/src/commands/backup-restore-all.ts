import { type Moment, type RestoredNetwork, splitInternalName, toDbClusterError } from '@dbcluster/protocol'
import { describeRestored } from './describe-restored.js'
import { showTransfer } from './follow-transfer.js'
import { momentOf } from './moment.js'
import type { OperatorLine } from './operator-line.js'

/** Which state `backup restore-all` brings back. */
export interface RestoreAllOptions {
  /** Id of the network, where the store has several. */
  readonly network?: string
  /** Milliseconds since 1970. @default the last state of each database */
  readonly at?: number
}

/**
 * Brings back the API keys and all databases of a network that is gone. Databases that have tables are left as they are, so the command
 * can be repeated. A database without tables is restored: any request of an application creates one.
 * @returns whether all databases are there
 */
export const restoreAll = async (line: OperatorLine, { network, at }: RestoreAllOptions): Promise<boolean> => {
  const found = await line.ask({ op: 'restoreNetwork', ...(network === undefined ? {} : { network }) })
  process.stdout.write(
    `Network ${found.network}, as it was at ${found.taken_at}: API keys ${found.keys}, databases ${found.databases.length}\n`,
  )
  if (at !== undefined) {
    const time = new Date(at).toISOString()
    process.stdout.write(
      `The databases get their content of ${time}. API keys and the list of databases do not go back.\n`,
    )
  }
  const source = { network: found.network, ...momentOf({ at }) }
  let failures = 0
  let kept = 0
  for (const one of found.databases) {
    const { database: name } = one
    try {
      process.stdout.write(`${name}: ${await restoreOne(line, one, source)}\n`)
    } catch (thrown) {
      const { code, message } = toDbClusterError(thrown)
      if (code === 'CANCELLED') throw thrown
      if ((code === 'CONFLICT' || code === 'BACKUP_NOT_FOUND') && (await hasTables(line, name))) {
        process.stdout.write(`${name}: exists, and stays as it is\n`)
        kept += 1
        continue
      }
      failures += 1
      process.stderr.write(`${name}: ${message}\n`)
    }
  }
  if (kept > 0) {
    const command = `dbcluster db restore NAME --network ${found.network} --as OTHER`
    process.stdout.write(`\nTo get the backup of a database that stays: ${command}\n`)
  }
  if (failures > 0) process.stderr.write(`\n${failures} databases are missing. Run the command again to retry them.\n`)
  if (failures > 0 && at !== undefined) {
    process.stderr.write('Those that have no state of that time need another --at, or none for their last state.\n')
  }
  return failures === 0
}

/** False where that cannot be learnt: the database then counts as missing. */
const hasTables = async ({ ask }: OperatorLine, name: string): Promise<boolean> => {
  const { app, database } = splitInternalName(name)
  return ask<'schema'>({ op: 'schema', database }, app).then(
    ({ tables }) => tables.length > 0,
    () => false,
  )
}

/** @returns what to tell of it */
const restoreOne = async (
  { ask }: OperatorLine,
  { database: name, replication_factor }: RestoredNetwork['databases'][number],
  source: Moment & { readonly network: string },
): Promise<string> => {
  const { app, database } = splitInternalName(name)
  const operation = { op: 'restore', database, as: database, ...source } as const
  const done = `holds what it held ${describeRestored(await showTransfer(operation, { ask, app, name }))}`
  const status = await ask<'status'>({ op: 'status', database }, app)
  if (status.replication_factor === replication_factor) return done
  return await ask({ op: 'setReplication', database, replicationFactor: replication_factor }, app).then(
    () => done,
    (error: unknown) => `${done}, on ${status.replication_factor} nodes: ${toDbClusterError(error).message}`,
  )
}
