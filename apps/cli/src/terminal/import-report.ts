import { DbClusterError, isDbClusterError, type OrphanRows } from '@dbcluster/protocol'
import { withoutControls } from './text-width.js'
import { formatCount } from './units.js'

/** Prints each message in `notes` on its own line, prefixed with `file`. */
export const printNotes = (screen: { write(text: string): unknown }, file: string, notes: readonly string[]): void => {
  for (const note of notes) screen.write(`${withoutControls(`${file}: ${note}`)}\n`)
}

/** Formats a warning about imported rows whose foreign key refers to a missing parent row. */
export const describeOrphans = ({ table, parent, rows }: OrphanRows): string =>
  `${formatCount(rows, 'orphan row')} kept in ${table}, without a parent row in ${parent}; PRAGMA foreign_key_check lists them`

/**
 * Adds the file name to an error about a file's content. The error comes from a node, and nodes do not know the file name.
 * @param position the position of the name in the message. `db import` uses `last`, because scripts rely on how its error messages begin
 */
export const inFile = (file: string, thrown: unknown, position: 'first' | 'last' = 'first'): unknown => {
  if (!isDbClusterError(thrown) || thrown.message.includes(file)) return thrown
  const { code, message, hint, details } = thrown
  if (details?.line === undefined && code !== 'FILE_INVALID') return thrown
  const text =
    position === 'last' ? `${message} (in ${file})` : `${file}${details?.line === undefined ? ':' : ','} ${message}`
  return new DbClusterError(code, text, { hint, details, cause: thrown })
}
