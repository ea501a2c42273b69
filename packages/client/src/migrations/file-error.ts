import { DbClusterError } from '@dbcluster/protocol/client'

/** A place in a migration. */
export interface FilePlace {
  /** Its path, or its name if it was given without one. */
  readonly file: string
  /** From 1. */
  readonly line?: number | undefined
}

/** The beginning of a message about a place: `0002_orders.sql:7`. */
export const placeText = ({ file, line }: FilePlace): string => (line === undefined ? file : `${file}:${line}`)

/** The error for a migration that cannot be used. It is thrown before any database is read. */
export const fileError = (place: FilePlace, cause: string, hint: string): DbClusterError =>
  new DbClusterError('FILE_INVALID', `${placeText(place)}: ${cause}`, { hint, details: { ...place } })

/** The line, from 1, of the character at an offset. */
export const lineAt = (text: string, offset: number): number => text.slice(0, offset).split('\n').length
