import { DbClusterError } from '@dbcluster/protocol'

/** Characters of a value that a message shows. */
const SHOWN_CHARS = 40

/** Gets one line for the user about each guess, and about each value that may surprise. */
export type OnNote = (note: string) => void

/** A value of a file as a message shows it: short, in quotes, on one line. */
export const shown = (text: string): string =>
  JSON.stringify(text.length > SHOWN_CHARS ? `${text.slice(0, SHOWN_CHARS).replace(/[\ud800-\udbff]$/, '')}…` : text)

/** The error for a line of a file that cannot be read. */
export const lineError = (line: number, cause: string, hint: string): DbClusterError =>
  new DbClusterError('FILE_INVALID', `line ${line}: ${cause}`, {
    hint: `nothing was imported: ${hint}`,
    details: { line },
  })
