import { existsSync } from 'node:fs'
import { resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import { parseArgs } from 'node:util'
import { DbClusterError, toDbClusterError } from '@dbcluster/protocol'

/** What the command line of a program says that has a configuration file. */
export interface ProgramArguments {
  readonly config: string | undefined
  readonly sets: readonly string[]
  readonly help: boolean
  readonly version: boolean
}

/** Reads the command line. @throws DbClusterError `CONFIG_INVALID` on what it doesn't know */
export const readArguments = (argv: readonly string[]): ProgramArguments => {
  try {
    const { values } = parseArgs({
      args: argv.filter((argument) => argument !== '--'),
      options: {
        config: { type: 'string' },
        set: { type: 'string', multiple: true },
        help: { type: 'boolean', short: 'h' },
        version: { type: 'boolean' },
      },
    })
    const { config, set: sets = [], help = false, version = false } = values
    return { config, sets, help, version }
  } catch (cause) {
    const reason = cause instanceof Error ? cause.message : String(cause)
    throw new DbClusterError('CONFIG_INVALID', reason, { hint: '--help lists the options', cause })
  }
}

/**
 * Path of the configuration file: the given path, or the file of the repository that the program is in.
 * @throws DbClusterError `CONFIG_INVALID` when there is none
 */
export const configurationFile = (
  given: string | undefined,
  { directory, own }: { readonly directory: string; readonly own: URL },
): string => {
  if (given !== undefined) return resolve(directory, given)
  const path = fileURLToPath(own)
  if (existsSync(path)) return path
  throw new DbClusterError('CONFIG_INVALID', 'no configuration file was given', { hint: 'add --config FILE' })
}

/** Ends the program with an error that its user can read. */
export const endWith = (thrown: unknown): never => {
  const error = toDbClusterError(thrown)
  process.stderr.write(`${error.code}: ${error.message}${error.hint === undefined ? '' : `\n  ${error.hint}`}\n`)
  if (error.code === 'INTERNAL') process.stderr.write(`${error.stack ?? ''}\n`)
  process.exit(1)
}
