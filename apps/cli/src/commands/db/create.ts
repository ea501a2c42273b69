import type { SettingsChange } from '@dbcluster/client'
import { toCamelCase } from '@dbcluster/client/internal'
import type { Scope } from '@dbcluster/protocol'
import { type Command, Option } from 'commander'
import { withDatabase } from '../../connection/database-connection.js'
import type { JsonOptions, ProcessInit } from '../../connection/key-connection.js'
import { databaseOptions, noWakeOption } from '../../terminal/options.js'
import { resultJson } from '../../terminal/result-json.js'
import { readPairs, withTexts } from './set.js'

interface CreateOptions extends JsonOptions {
  readonly from?: string
  readonly owner?: string
  readonly keyScope?: Scope
  readonly wake: boolean
}

const HELP = `
The database appears with all its rows, labels and settings, or not at all. With --owner, the same command can be repeated.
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
    .option('--owner <id>', 'whose database it is; only the same owner can repeat the command')
    .addOption(
      new Option('--key-scope <scope>', 'also make an API key of this scope, which ends with the database').choices([
        'read',
        'write',
        'admin',
      ]),
    )
    .addOption(noWakeOption())
    .option('--json', 'as JSON')
    .addHelpText('after', HELP)
    .action(
      (
        given: string,
        pairs: readonly string[],
        { from: template, owner, keyScope, wake, json, ...options }: CreateOptions,
      ) => {
        const { labels: named, ...settings } = readPairs(pairs)
        const labels = withTexts(named)
        const key = keyScope && { scope: keyScope }
        return withDatabase(given, { ...init, ...options }, async ({ client, name }) => {
          // If the new database's name was given with an app prefix (`myapp_` in `myapp_acme`), strip that prefix from the template's name too.
          const prefix = given.slice(0, -name.length)
          const from = template?.startsWith(prefix) ? template.slice(prefix.length) : template
          const signUp = { from, owner, labels, settings: toCamelCase<SettingsChange>(settings), key, wake }
          const { database: _, ...result } = await client.databases.create(name, signUp)
          const outcome = result.created ? `${name} is created` : `${name} was created before, and is left as it is`
          const text = result.key ? `${outcome}\nIts key, which is shown only now: ${result.key.key}` : outcome
          process.stdout.write(`${json ? resultJson({ database: name, ...result }, 2) : text}\n`)
        })
      },
    )
}
