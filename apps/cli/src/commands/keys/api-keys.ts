import { createApiKey } from '@dbcluster/auth'
import { DbClusterError, type KeyInfo } from '@dbcluster/protocol'
import { type Command, Option } from 'commander'
import { withDatabase } from '../../connection/database-connection.js'
import {
  type AppOptions,
  type ConnectionOptions,
  type ProcessInit,
  withNetwork,
} from '../../connection/key-connection.js'
import { askTimeMs } from '../../connection/network-time.js'
import { databaseOptions, keyOptions, listOption } from '../../terminal/options.js'
import { resultJson } from '../../terminal/result-json.js'
import { durationOption } from '../../terminal/time-options.js'

interface CreateOptions extends ConnectionOptions {
  readonly app: string | undefined
  readonly scope: 'read' | 'write' | 'admin'
  readonly database: readonly string[]
  readonly for: string | undefined
  readonly name: string | undefined
  readonly expires: number | undefined
  /** False if the user gave `--no-create`. */
  readonly create: boolean
}

interface ListOptions extends ConnectionOptions {
  readonly app: string | undefined
  readonly database: string | undefined
  readonly json: boolean
}

interface TokenOptions extends AppOptions {
  readonly scope: 'read' | 'write'
  readonly rowsOnly: boolean
  readonly table: readonly string[]
  readonly expires: number | undefined
}

/** `dbcluster keys create|list|revoke|token`: manages the API keys of a running network. The nodes need no restart. */
export const addApiKeyCommands = (keys: Command, init: ProcessInit): void => {
  keyOptions(keys.command('create'))
    .description('create an API key, which works at once on every node')
    .option('--app <name>', 'the app that the key belongs to (default with --url: the app of DBCLUSTER_API_KEY)')
    .addOption(
      new Option('--scope <scope>', 'what the key may do').choices(['read', 'write', 'admin']).default('write'),
    )
    .option('--name <text>', 'a label for people')
    .addOption(
      new Option('--for <database>', 'the key opens only this database, and ends when it is deleted').conflicts(
        'database',
      ),
    )
    .option(
      '--database <name>',
      'a name that the key may use, also after a deletion; may be repeated (default: all of the app)',
      listOption,
      [],
    )
    .option(
      '--expires <duration>',
      'how long the key is valid, such as 720h or 90d (default: until revoked)',
      durationOption,
    )
    .option('--no-create', 'the key may not create databases')
    .action(async ({ app, scope, database, for: endsWith, name, expires, create, ...connection }: CreateOptions) => {
      if (app === undefined && connection.url === undefined) throw appMissing()
      // Use a placeholder name if `--app` was not given. `createApiKey` validates the app's name, but does not use it in the key or the hash.
      const { key, record } = createApiKey({ app: app ?? 'any', scope, databases: database })
      const { key: made } = await withNetwork({ ...init, ...connection }, async (ask) =>
        ask({
          op: 'createKey',
          ...(app === undefined ? {} : { app }),
          scope,
          hash: record.hash,
          ...(name === undefined ? {} : { name }),
          ...(endsWith === undefined ? {} : { endsWith }),
          ...(database.length === 0 ? {} : { databases: [...database] }),
          ...(expires === undefined ? {} : { expiresAtMs: (await askTimeMs(ask)) + expires }),
          ...(create ? {} : { mayCreate: false }),
        }),
      )
      process.stdout.write(`${key.replace(record.id, made.id)}\n`)
      process.stderr.write(`${describe(made)}\nStore the key now: it is not shown again.\n`)
    })

  keyOptions(keys.command('list'))
    .description('list API keys, including revoked ones; without those in configuration files')
    .option('--app <name>', 'only keys of this app')
    .option('--database <name>', 'only keys that name this database')
    .option('--json', 'as JSON', false)
    .action(async ({ app, database, json, ...connection }: ListOptions) => {
      const { keys: found } = await withNetwork({ ...init, ...connection }, (ask) =>
        ask({
          op: 'listKeys',
          ...(app === undefined ? {} : { app }),
          ...(database === undefined ? {} : { opening: database }),
        }),
      )
      const text = json ? resultJson(found, 2) : found.map(describe).join('\n')
      process.stdout.write(text === '' ? 'no API keys\n' : `${text}\n`)
    })

  keyOptions(keys.command('revoke <id>'))
    .description('revoke an API key for good, on every node')
    .option('--configured', 'the key is not on the list: it stands in auth.api_keys of a configuration', false)
    .action(async (id: string, { configured, ...connection }: ConnectionOptions & { readonly configured: boolean }) => {
      // Accept a whole API key as well as its id, because an operator who finds a leaked key may have only the key itself.
      const wanted = /^dbc_([A-Za-z0-9]+)_/.exec(id)?.[1] ?? id
      const { key } = await withNetwork({ ...init, ...connection }, async (ask) => {
        // Check that the key exists, because `revokeKey` succeeds for any id. After a typo, the user would wrongly believe that a leaked key is revoked.
        const { keys: known } = configured ? { keys: [] } : await ask({ op: 'listKeys' })
        if (!configured && !known.some((one) => one.id === wanted)) throw unknownKey(wanted)
        return await ask({ op: 'revokeKey', id: wanted })
      })
      process.stdout.write(`${describe(key)}\n`)
    })

  databaseOptions(keys.command('token <database>'))
    .description('print a short-lived token for one database; it is not stored')
    .addOption(new Option('--scope <scope>', 'what the token may do').choices(['read', 'write']).default('read'))
    .option('--expires <duration>', 'how long the token is valid, at most 24h (default: 15m)', durationOption)
    .option('--rows-only', 'for a browser: the token only reads and writes rows', false)
    .option(
      '--table <name>',
      'a table or view that the token may use; may be repeated; implies --rows-only',
      listOption,
      [],
    )
    .action((given: string, { scope, expires, rowsOnly, table, ...options }: TokenOptions) =>
      withDatabase(given, { ...init, ...options }, async ({ client, name }) => {
        const expiresInSeconds = expires === undefined ? undefined : Math.ceil(expires / 1_000)
        const wanted = { scope, expiresInSeconds, rowsOnly, ...(table.length > 0 && { tables: [...table] }) }
        const made = await client.tokens.create(name, wanted)
        const rights = made.rowsOnly ? `  rows-only  tables=${made.tables?.join(',') ?? 'all'}` : ''
        process.stdout.write(`${made.token}\n`)
        process.stderr.write(`database=${name}  scope=${scope}${rights}  expires=${made.expiresAt}\n`)
      }),
    )
}

const appMissing = (): DbClusterError =>
  new DbClusterError('INVALID_REQUEST', 'every API key belongs to an app, and --app is missing', {
    hint: 'add --app NAME. The key is for the databases of that app, such as NAME_users',
  })

const unknownKey = (id: string): DbClusterError =>
  new DbClusterError('KEY_NOT_FOUND', `there is no API key ${id}, and nothing was revoked`, {
    hint: '`dbcluster keys list` shows the keys. One that stands in auth.api_keys of a configuration is not among them: add --configured',
  })

const describe = ({
  id,
  app,
  scope,
  databases,
  may_create,
  expires_at,
  created_by,
  revoked,
  ...key
}: KeyInfo): string =>
  [
    id,
    revoked ? 'revoked' : 'valid',
    `app=${app === '' ? '(of a configuration)' : app}`,
    `scope=${scope ?? '?'}`,
    key.database === undefined
      ? `databases=${databases === null ? 'all' : databases.join(',')}`
      : `for=${key.database}`,
    `create=${may_create ? 'yes' : 'no'}`,
    `expires=${expires_at ?? 'never'}`,
    `by=${created_by}`,
    ...(key.name === undefined ? [] : [`name=${JSON.stringify(key.name)}`]),
  ].join('  ')
