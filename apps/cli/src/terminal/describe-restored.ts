import { parsePosition, type TransferStatus } from '@dbcluster/protocol'
import { formatCount } from './units.js'

/**
 * Describes the content of a restored or branched database, for example `at position 2.0.58, TIME (generation 2): 10 rows in 1 table`.
 * The position and the counts are omitted if the node does not report them.
 */
export const describeRestored = ({ reached, backup, tables, rows }: TransferStatus): string => {
  const position = reached?.position
  const generation = position === undefined ? backup?.generation : parsePosition(position).generation
  return [
    position === undefined ? 'at ' : `at position ${position}, `,
    reached?.time ?? backup?.taken_at,
    generation === undefined ? '' : ` (generation ${generation})`,
    tables === undefined || rows === undefined
      ? ''
      : `: ${formatCount(rows, 'row')} in ${formatCount(tables, 'table')}`,
  ].join('')
}

/** The last sentence of the confirmation prompt before a database is replaced. */
export const KEPT_IN_QUARANTINE =
  'The nodes keep what it holds now for 7 days by default (database.quarantine_retention).\n'
