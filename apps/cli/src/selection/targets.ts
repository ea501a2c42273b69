import { dirname } from 'node:path'
import type { Client } from '@dbcluster/client'
import { checkDatabaseName, DbClusterError, isPattern, type ListFilters } from '@dbcluster/protocol'
import { chooseDataDir } from '../connection/choose-data-dir.js'
import { withDatabase } from '../connection/database-connection.js'
import { findDatabaseName } from '../connection/database-name.js'
import type { ConnectionInit } from '../connection/key-connection.js'
import { readPlan } from '../dev/plan.js'
import { noteCopies } from './left-out-copies.js'
import { hasFilters, type SelectorOptions, selectorOf } from './selector.js'

type Init = ConnectionInit & SelectorOptions

/**
 * Connects, and runs `task` on the databases that the user selected by name or by filters. The databases must belong to one application.
 * @param names the databases to use instead of filters. They need not exist
 * @param task the function to run. It receives the database names and the filters, both without the app prefix
 * @throws DbClusterError `INVALID_REQUEST`, `INVALID_NAME`; `DATABASE_NOT_FOUND` if the filters select no database, or if a database
 *   named in `--match` does not exist; and the errors of `withDatabase`
 */
export const withTargets = async <T>(
  names: readonly string[],
  init: Init,
  task: (client: Client, names: readonly string[], filters: ListFilters) => Promise<T>,
): Promise<T> => {
  if (hasFilters(init) === names.length > 0) {
    throw new DbClusterError(
      'INVALID_REQUEST',
      names.length > 0 ? `${names[0]} is named beside --match or --label` : 'no database is named',
      {
        hint: "give names, or filters: --match 'tenant-*' with its quotes, or --label plan=pro. --match '*' selects all",
      },
    )
  }
  return await connect(names, init, async (client, own) =>
    task(
      client,
      names.length === 0 ? await select(client, own.filters) : [...new Set(own.names.map(checkDatabaseName))],
      own.filters,
    ),
  )
}

/** The databases that a command follows over time. */
export interface Selection {
  readonly client: Client
  readonly app: string
  /** The filters without the app prefix. */
  readonly filters: ListFilters
  /**
   * Looks for mistakes in the filters. It lists all names, so call it only in a first run. Later, a selection may also be empty.
   * @throws DbClusterError `DATABASE_NOT_FOUND`, `INVALID_REQUEST`, as {@link withTargets} does
   */
  check(): Promise<void>
}

/**
 * Connects, and runs `task` on a selection without listing its databases. No filter means `--match '*'`.
 * @throws DbClusterError `INVALID_REQUEST`, and the errors of `withDatabase`
 */
export const withSelection = <T>(init: Init, task: (selection: Selection) => Promise<T>): Promise<T> => {
  const isAll = !hasFilters(init)
  return connect([], isAll ? { ...init, match: ['*'] } : init, async (client, { filters, app }) =>
    task({
      client,
      filters,
      app: app ?? (await client.whoami()).app,
      check: async () => {
        if (!isAll) return void (await select(client, filters))
        // An application without databases is no mistake.
        const list = (wider: ListFilters) => namesOf(client, wider)
        await noteCopies(filters, list, await list(filters))
      },
    }),
  )
}

interface OwnNames {
  /** Undefined if only the credential names the app. */
  readonly app: string | undefined
  readonly names: readonly string[]
  readonly filters: ListFilters
}

const connect = async <T>(
  names: readonly string[],
  init: Init,
  task: (client: Client, own: OwnNames) => Promise<T>,
): Promise<T> => {
  // Refuse an empty prefix, because it would select every database. It may come from an unset variable in a script.
  if (init.prefix === '')
    throw new DbClusterError('INVALID_REQUEST', '--prefix is empty', { hint: "to select all, write --match '*'" })
  const given = { names, filters: selectorOf(init) }
  const isAppKnown = init.url !== undefined || init.app !== undefined
  const { app, dataDir, ...own } = isAppKnown ? { ...init, ...given } : await findApp(given, init)
  return await withDatabase('', { ...init, app, dataDir }, ({ client }) =>
    task(client, { app, names: own.names, filters: own.filters }),
  )
}

/** Finds the app in the prefix of a name or pattern: `myapp_tenant-*` gives `myapp`. A cluster from `npm start` has one app, and needs no prefix. */
const findApp = async (
  { names, filters }: { readonly names: readonly string[]; readonly filters: ListFilters },
  init: ConnectionInit,
) => {
  const dataDir = await chooseDataDir(init, init.dataDir)
  const found = await Promise.all(names.map((name) => findDatabaseName(dataDir, name)))
  const { match, exclude, prefix } = filters
  const app =
    found[0]?.app ?? (await readPlan(dirname(dataDir)))?.app ?? /^([^_*?]+)_/.exec(match?.[0] ?? prefix ?? '')?.[1]
  if (app === undefined || found.some((name) => name.app !== app)) {
    throw new DbClusterError('INVALID_REQUEST', 'the databases must belong to one application', {
      hint: 'name it with --app',
    })
  }
  const withoutApp = (text: string): string => (text.startsWith(`${app}_`) ? text.slice(app.length + 1) : text)
  const own = {
    ...(match && { match: match.map(withoutApp) }),
    ...(exclude && { exclude: exclude.map(withoutApp) }),
    ...(prefix !== undefined && { prefix: withoutApp(prefix) }),
  }
  return { app, dataDir, filters: { ...filters, ...own }, names: found.map(({ database }) => database) }
}

const select = async (client: Client, filters: ListFilters): Promise<readonly string[]> => {
  const names = await namesOf(client, filters)
  const { match = [], exclude = [], labels = {}, prefix } = filters
  // An exact name in --match that is not in `names` either does not exist or was dropped by another filter. A second query tells which.
  const absent = match.filter((one) => !isPattern(one) && !names.includes(one))
  const existing = absent.length === 0 ? [] : await namesOf(client, { match: absent })
  const missing = absent.find((one) => !existing.includes(one))
  if (missing === undefined) await noteCopies(filters, (wider) => namesOf(client, wider), names)
  if (names.length > 0 && missing === undefined) return await checkExclusions(client, filters, names)
  const wanted = [
    ...(match.length === 0 ? [] : [match.join(' or ')]),
    ...(prefix === undefined ? [] : [`${prefix}*`]),
    ...Object.entries(labels).map((label) => label.join('=')),
    ...exclude.map((one) => `not ${one}`),
  ]
  throw new DbClusterError(
    'DATABASE_NOT_FOUND',
    `no database of the application matches ${missing ?? wanted.join(' and ')}`,
    {
      hint: '`dbcluster db list` shows the databases; a pattern is a whole name, with * for any characters',
    },
  )
}

/**
 * Throws if an `--exclude` misses its database because of an app prefix: `myapp_users` instead of `users`.
 * The mistake is easy to make: `db list` can show the prefix, but `--app` and `--url` require names without it.
 * @returns `names`, unchanged
 */
const checkExclusions = async (
  client: Client,
  filters: ListFilters,
  names: readonly string[],
): Promise<readonly string[]> => {
  const suspects = filters.exclude?.filter((one) => one.includes('_')) ?? []
  if (suspects.length === 0) return names
  const prefix = `${(await client.whoami()).app}_`
  for (const given of suspects.filter((one) => one.startsWith(prefix) && one !== prefix)) {
    const own = given.slice(prefix.length)
    const meant = await namesOf(client, { match: [own], copies: true })
    const isLiteral = (await namesOf(client, { match: [given], copies: true })).length > 0
    const spared = isLiteral ? undefined : meant.find((name) => names.includes(name))
    if (spared !== undefined)
      throw new DbClusterError('INVALID_REQUEST', `--exclude ${given} does not leave out ${spared}`, {
        hint: `write it without the application: --exclude '${own}'`,
      })
  }
  return names
}

/** Returns the names of all databases that match the filters. */
export const namesOf = async (client: Client, filters: ListFilters): Promise<readonly string[]> => {
  const names: string[] = []
  for await (const name of client.databases.iterate(filters)) names.push(name)
  return names
}
