import type { Command } from 'commander'
import { withDatabase } from './database-connection.js'
import { readPairs, withTexts } from './db-set.js'
import type { ConnectionOptions, ProcessInit } from './key-connection.js'
import { databaseOptions } from './options.js'

interface CreateOptions extends ConnectionOptions {
  readonly app?: string
  readonly from?: string
  readonly owner?: string
  readonly json?: true
}

const HELP = `
The database appears with all its rows, labels and settings, or not at all. The same command can be repeated.
\`dbcluster db set --help\` lists the settings.

Example:
  dbcluster db create acme --app myapp --from template --owner user-17 max_size=1GiB labels.plan=pro`

/** `dbcluster db create`. */
export const addCreateCommand = (db: Command, init: ProcessInit): void => {
  databaseOptions(db.command('create'))
    .description('make a database, empty or from a template')
    .argument('<name>', 'name of the new database, such as acme')
    .argument('[settings...]', 'KEY=VALUE, as for db set')
    .option('--from <template>', 'the database of the same app whose rows it begins with')
    .option('--owner <id>', 'whose database it is; the same name with another owner is refused')
    .option('--json', 'as JSON')
    .addHelpText('after', HELP)
    .action((given: string, pairs: readonly string[], { from: template, owner, json, ...options }: CreateOptions) => {
      const { labels: named, ...settings } = readPairs(pairs)
      const labels = withTexts(named)
      return withDatabase(given, { ...init, ...options }, async ({ client, name }) => {
        // An operator may write the app in front of both names.
        const prefix = given.slice(0, -name.length)
        const from = template?.startsWith(prefix) ? template.slice(prefix.length) : template
        const { database: _, ...result } = await client.databases.create(name, { from, owner, labels, settings })
        const text = result.created ? `${name} is created` : `${name} was created before, and is left as it is`
        process.stdout.write(`${json ? JSON.stringify({ database: name, ...result }, undefined, 2) : text}\n`)
      })
    })
}
