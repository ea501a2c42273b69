import { toDbClusterError } from '@dbcluster/protocol'
import type { Command } from 'commander'
import { withBackups } from '../../connection/backup-line.js'
import { showJob } from '../../connection/follow-job.js'
import type { JsonOptions, ProcessInit } from '../../connection/key-connection.js'
import { findTarget } from '../../selection/moment.js'
import { confirmName } from '../../terminal/ask-user.js'
import { describeRestored, KEPT_IN_QUARANTINE } from '../../terminal/describe-restored.js'
import { databaseOptions } from '../../terminal/options.js'
import { resultJson } from '../../terminal/result-json.js'
import { describeDiff } from './diff.js'

interface PromoteOptions extends JsonOptions {
  readonly force?: true
  readonly yes?: true
}

/** Adds the command `dbcluster db promote`, which replaces a database with the contents of another. */
export const addPromoteCommand = (db: Command, init: ProcessInit): void => {
  databaseOptions(db.command('promote'))
    .description('replace a database with what another one holds now; asks first')
    .argument('<branch>', 'the database whose rows are taken, such as pr-17; it stays as it is')
    .argument('<target>', 'the database that is replaced, such as shop; it keeps its limits and labels')
    .option('--force', 'replace it even if it has writes that the branch lacks')
    .option('--yes', 'do not ask')
    .option('--json', 'print JSON')
    .action((branch: string, target: string, options: PromoteOptions) =>
      withBackups({ ...init, ...options }, async (line) => {
        const { app, database } = await line.findName(branch)
        const as = await findTarget(line, target, { app, database })
        const consequences = `${target} will hold what ${branch} holds now. Its own rows are not merged.\n${KEPT_IN_QUARANTINE}`
        if (options.yes !== true) {
          // Continue if the schemas cannot be compared. The target database may be unreadable, which may be why the user is replacing it.
          const diff = await line
            .ask<'diff'>({ op: 'diff', database, from: as }, app)
            .then(describeDiff, (error: unknown) => `The schemas were not compared: ${toDbClusterError(error).message}`)
          await confirmName(target, `${diff}\n\n${consequences}`)
        }
        const done = await showJob(
          { op: 'promote', database, as, ...(options.force && { force: true }) },
          { ask: line.ask, app, name: target },
        )
        const text = options.json ? resultJson(done) : `${target} holds what ${branch} held ${describeRestored(done)}`
        process.stdout.write(`${text}\n`)
      }),
    )
}
