import { DbClusterError, type SchemaDiff } from '@dbcluster/protocol'
import type { Command } from 'commander'
import { type BackupLine, withBackups } from '../../connection/backup-line.js'
import type { JsonOptions, ProcessInit } from '../../connection/key-connection.js'
import { findTarget } from '../../selection/moment.js'
import { APP_KEY, databaseOptions } from '../../terminal/options.js'
import { withoutControls } from '../../terminal/text-width.js'

interface DiffOptions extends JsonOptions {
  readonly from?: string
}

/** `dbcluster db diff`. */
export const addDiffCommand = (db: Command, init: ProcessInit): void => {
  databaseOptions(db.command('diff'))
    .description('show how the schema of a branch differs from that of its source; it wakes neither')
    .argument('<name>', 'the branch, such as pr-17')
    .option('--from <name>', 'the database to compare it with (default: its label branch_of)')
    .option('--json', 'print JSON')
    .action((name: string, options: DiffOptions) =>
      withBackups({ ...init, ...options, needs: APP_KEY }, async (line) => {
        const { app, database } = await line.findName(name)
        const from =
          options.from === undefined
            ? await sourceOf(line, name)
            : await findTarget(line, options.from, { app, database })
        const diff = await line.ask<'diff'>({ op: 'diff', database, from }, app)
        process.stdout.write(`${options.json ? JSON.stringify(diff) : describeDiff(diff)}\n`)
      }),
    )
}

const ORIGINAL_CHANGED =
  'The original has changed since the branch was made. A promotion needs --force, and discards those writes.'
const ORIGINAL_DELETED =
  'The original was deleted, and another database has its name now. The branch cannot be promoted to it.'

/** Formats the schema changes, and warns if the original has changed or was deleted. */
export const describeDiff = (diff: SchemaDiff): string => {
  const warning = diff.original_deleted ? ORIGINAL_DELETED : diff.original_changed && ORIGINAL_CHANGED
  return warning ? `${describeChanges(diff)}\n\n${warning}` : describeChanges(diff)
}

/** Formats each schema change as a heading, followed by the lines of its diff. */
const describeChanges = ({ changes }: SchemaDiff): string =>
  changes
    .map(({ type, name, change, lines }) =>
      [`${type} ${name}: ${change}`, ...lines].map((line) => withoutControls(line)).join('\n'),
    )
    .join('\n\n') || 'The schemas are the same.'

const sourceOf = async (line: BackupLine, name: string): Promise<string> => {
  const { app, database } = await line.findName(name)
  const { labels } = await line.ask<'settings'>({ op: 'settings', database }, app)
  if (labels.branch_of !== undefined) return labels.branch_of
  throw new DbClusterError('INVALID_REQUEST', `${name} is no branch: it has no label branch_of`, {
    hint: 'name the other database with --from',
  })
}
