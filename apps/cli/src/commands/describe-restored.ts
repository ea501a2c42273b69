import type { TransferStatus } from '@dbcluster/protocol'
import { formatCount } from './units.js'

/** What a restore took: `at TIME (generation 2): 10 rows in 1 table`. A node of version 0.1.0 does not count. */
export const describeRestored = ({ backup, tables, rows }: TransferStatus): string => {
  const counts =
    tables === undefined || rows === undefined ? '' : `: ${formatCount(rows, 'row')} in ${formatCount(tables, 'table')}`
  return `at ${backup?.taken_at} (generation ${backup?.generation})${counts}`
}
