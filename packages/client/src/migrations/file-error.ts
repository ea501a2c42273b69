import { DbClusterError } from '@dbcluster/protocol/client'

/** A position in a migration. */
export interface FilePosition {
  /** Its path, or its name if it was given without one. */
  readonly file: string
  /** From 1. */
  readonly line?: number | undefined
}

/** The beginning of a message about a position: `0002_orders.sql:7`. */
export const positionText = ({ file, line }: FilePosition): string => (line === undefined ? file : `${file}:${line}`)

/** The error for a migration that cannot be used. It is thrown before any database is read. */
export const fileError = (position: FilePosition, cause: string, hint: string): DbClusterError =>
  new DbClusterError('FILE_INVALID', `${positionText(position)}: ${cause}`, { hint, details: { ...position } })

/** The line, from 1, of the character at an offset. */
export const lineAt = (text: string, offset: number): number => text.slice(0, offset).split('\n').length
