import type { Command } from 'commander'
import { withBackups } from '../../connection/backup-line.js'
import { showJob } from '../../connection/follow-job.js'
import type { AppOptions, ProcessInit } from '../../connection/key-connection.js'
import { resolveTime } from '../../connection/network-time.js'
import { findTarget, type MomentOptions, momentOf, momentOptions } from '../../selection/moment.js'
import { describeRestored } from '../../terminal/describe-restored.js'
import { APP_KEY, databaseOptions, listOption, noWakeOption } from '../../terminal/options.js'
import { type GivenTime, timeOption } from '../../terminal/time-options.js'
import { readPairs, withTexts } from './set.js'

interface BranchOptions extends AppOptions, MomentOptions {
  readonly expires?: GivenTime
  readonly wake: boolean
  readonly label?: readonly string[]
}

const HELP = `
A branch is a database of its own. It has the label branch_of=NAME, so this lists the branches of shop:
  dbcluster db list --label branch_of=shop`

/** `dbcluster db branch`. */
export const addBranchCommand = (db: Command, init: ProcessInit): void => {
  momentOptions(databaseOptions(db.command('branch')), 'now')
    .description('make a new database from what another one holds now, or held in the past')
    .argument('<name>', 'name of the source, such as shop')
    .argument('<new>', 'name of the branch, such as pr-17')
    .addOption(
      timeOption(
        '--expires <duration>',
        'delete the branch after this long, such as 2d, or at a time (default: never)',
        1,
      ),
    )
    .option('--label <key=text>', 'a label of the branch; repeat it for several', listOption)
    .addOption(noWakeOption())
    .addHelpText('after', HELP)
    .action((name: string, branch: string, { expires: given, label, wake, ...options }: BranchOptions) =>
      withBackups({ ...init, ...options, needs: APP_KEY }, async (line) => {
        const from = await line.findName(name)
        const expires = await resolveTime(line.ask, given)
        const operation = {
          op: 'branch',
          database: from.database,
          as: await findTarget(line, branch, from),
          ...(await momentOf(line.ask, options)),
          ...(expires !== undefined && { expiresAtMs: expires }),
          ...(!wake && { wake }),
          ...(label && { labels: withTexts(readPairs(label.map((pair) => `labels.${pair}`)).labels) }),
        } as const
        const done = await showJob(operation, { ask: line.ask, app: from.app, name: branch })
        process.stdout.write(`${branch} holds what ${name} held ${describeRestored(done)}\n`)
        if (expires === undefined) return
        const time = new Date(expires).toISOString()
        process.stdout.write(`It is deleted at ${time}; \`dbcluster db set ${branch} expires_at=\` keeps it\n`)
      }),
    )
}
