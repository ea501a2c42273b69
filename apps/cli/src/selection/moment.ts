import { DbClusterError, type Moment, parsePosition } from '@dbcluster/protocol'
import { type Command, InvalidArgumentError, Option } from 'commander'
import type { BackupLine } from '../connection/backup-line.js'
import type { DatabaseName } from '../connection/database-name.js'
import type { AskNetwork } from '../connection/key-connection.js'
import { resolveTime } from '../connection/network-time.js'
import { type GivenTime, timeOption } from '../terminal/time-options.js'

/** The command-line options that select a past state of a database. */
export interface MomentOptions {
  readonly at?: GivenTime | undefined
  readonly before?: string | undefined
}

/** Creates the option `--at`. @param otherwise - the text that the help shows as the default */
export const atOption = (otherwise: string): Option =>
  timeOption(
    '--at <time>',
    `the state at this time, such as 2026-12-17T16:30Z, now, or 10m for 10 minutes ago (default: ${otherwise})`,
  )

/** Adds the options `--at` and `--before`. @param otherwise - the text that the help shows as the default of `--at` */
export const momentOptions = (command: Command, otherwise: string): Command =>
  command
    .addOption(atOption(otherwise))
    .addOption(
      new Option('--before <position>', 'the state just before this write of `db history`, such as 1.0.5812')
        .argParser(positionOption)
        .conflicts('at'),
    )

/** Converts `--at` and `--before` into the fields of an operation. */
export const momentOf = async (ask: AskNetwork, { at, before }: MomentOptions): Promise<Moment> => {
  const atMs = await resolveTime(ask, at)
  return { ...(atMs !== undefined && { atMs }), ...(before !== undefined && { before }) }
}

/** Strips the app prefix: `myapp_users` becomes `users`. The app must be `source.app`. @throws DbClusterError `INVALID_NAME`, `INVALID_REQUEST` */
export const findTarget = async (line: BackupLine, given: string, source: DatabaseName): Promise<string> => {
  // A name without an underscore has no app prefix, so it belongs to the app of the source database.
  if (!given.includes('_')) return given
  const { app, database } = await line.findName(given)
  if (app === source.app) return database
  throw new DbClusterError('INVALID_REQUEST', `${given} belongs to another app than ${source.app}_${source.database}`, {
    hint: `choose a name that begins with ${source.app}_`,
  })
}

const positionOption = (text: string): string => {
  try {
    parsePosition(text)
    return text
  } catch {
    throw new InvalidArgumentError('Expected a position as `dbcluster db history` shows it, such as 1.0.5812.')
  }
}
