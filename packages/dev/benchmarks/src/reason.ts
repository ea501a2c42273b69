import { isDbClusterError } from '@dbcluster/protocol'
import { oneLine } from './many/many-report.js'

/** An error in one line, with its code if it has one. */
export const reasonOf = (error: unknown): string => {
  if (isDbClusterError(error)) return oneLine(`\`${error.code}\` ${error.message}`)
  return oneLine(error instanceof Error ? error.message : String(error))
}
