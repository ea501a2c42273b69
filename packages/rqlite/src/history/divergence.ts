/**
 * A follower reports no results, and the next write replaces a wrong data version. A query after each entry would take milliseconds. So
 * the check is a command of its own, which leaves a table behind if the version is wrong.
 */
import { DbClusterError } from '@dbcluster/protocol'
import type { RqliteClient } from '../client/rqlite-client.js'
import { encodeCommand } from '../internals/command.js'
import type { ReplayEntry } from './replica-logs.js'

/** Its column is named after the first entry that diverged. No tenant can create it. */
const TABLE = '_dbcluster_diverged'

/** The command of an entry, and its check. The right version makes the check's first statement fail, which ends its text. */
export const checkedCommands = ({ index, command, dataVersion }: ReplayEntry): readonly Uint8Array[] => {
  if (dataVersion === undefined) return [command]
  const stop = `SELECT json_extract('{}', application_id) FROM pragma_application_id WHERE application_id = ${dataVersion}`
  return [command, encodeCommand([{ sql: `${stop};CREATE TABLE ${TABLE}("${index}")` }])]
}

/** @throws DbClusterError `BACKUP_DAMAGED` if a check has found another version */
export const refuseDivergence = async (client: RqliteClient, signal: AbortSignal): Promise<void> => {
  const sql = `SELECT name FROM pragma_table_info('${TABLE}')`
  const [result] = (await client.query([{ sql }], { level: 'none', signal })).results
  if (result?.error !== undefined) throw result.error
  if (result?.rows[0] === undefined) return
  const index = Number(result.rows[0][0])
  throw new DbClusterError(
    'BACKUP_DAMAGED',
    `the transaction at index ${index} was committed, but fails in the replay`,
    {
      hint: `restore the state before the position that ends in .${index}, or a later backup; or use the version of rqlite that wrote the history`,
      details: { index },
    },
  )
}
