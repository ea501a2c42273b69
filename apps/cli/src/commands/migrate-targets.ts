import { dirname } from 'node:path'
import type { Client } from '@dbcluster/client'
import { checkDatabaseName, DbClusterError, parseLabelFilters } from '@dbcluster/protocol'
import { readPlan } from '../dev/plan.js'
import { chooseDataDir } from './choose-data-dir.js'
import { type DatabaseConnectionInit, withDatabase } from './database-connection.js'
import { findDatabaseName } from './database-name.js'

/** Which databases the command line names: by their names, or by filters. */
export interface Selection {
  readonly names: readonly string[]
  readonly match?: string | undefined
  readonly label?: readonly string[] | undefined
}

/**
 * Connects for one task on the databases of a selection, which belong to one application.
 * @param task gets the application's names for them. Those that were given by name may not exist
 * @throws DbClusterError `INVALID_REQUEST`, `INVALID_NAME`, `DATABASE_NOT_FOUND` if the filters select none; and what `withDatabase` throws
 */
export const withTargets = async <T>(
  given: Selection,
  init: DatabaseConnectionInit,
  task: (client: Client, names: readonly string[]) => Promise<T>,
): Promise<T> => {
  const hasFilters = given.match !== undefined || given.label !== undefined
  if (hasFilters === given.names.length > 0) {
    throw new DbClusterError(
      'INVALID_REQUEST',
      hasFilters ? `${given.names[0]} is named beside --match or --label` : 'no database is named',
      {
        hint: "give names, or filters: --match 'tenant-*' with its quotes, or --label plan=pro. --match '*' selects all",
      },
    )
  }
  const isAppKnown = init.url !== undefined || init.app !== undefined
  const { app, dataDir, ...selection } = isAppKnown ? { ...init, ...given } : await findApp(given, init)
  return await withDatabase('', { ...init, app, dataDir }, async ({ client }) =>
    task(client, hasFilters ? await select(client, selection) : [...new Set(selection.names.map(checkDatabaseName))]),
  )
}

/** An operator writes the application before a name or a pattern, as in `myapp_tenant-*`. In a cluster of `npm start`, that is optional. */
const findApp = async (given: Selection, init: DatabaseConnectionInit) => {
  const dataDir = await chooseDataDir(init, init.dataDir)
  const found = await Promise.all(given.names.map((name) => findDatabaseName(dataDir, name)))
  const app = found[0]?.app ?? (await readPlan(dirname(dataDir)))?.app ?? /^([^_*?]+)_/.exec(given.match ?? '')?.[1]
  if (app === undefined || found.some((name) => name.app !== app)) {
    throw new DbClusterError('INVALID_REQUEST', 'the databases must belong to one application', {
      hint: 'name it with --app',
    })
  }
  const match = given.match?.startsWith(`${app}_`) === true ? given.match.slice(app.length + 1) : given.match
  return { app, dataDir, match, label: given.label, names: found.map(({ database }) => database) }
}

const select = async (client: Client, { match, label }: Selection): Promise<readonly string[]> => {
  const filters = { ...(match !== undefined && { pattern: match }), ...(label && { labels: parseLabelFilters(label) }) }
  const names: string[] = []
  for await (const name of client.databases.iterate(filters)) names.push(name)
  if (names.length > 0) return names
  const wanted = [...(match === undefined ? [] : [match]), ...(label ?? [])].join(' and ')
  throw new DbClusterError('DATABASE_NOT_FOUND', `no database of the application matches ${wanted}`, {
    hint: '`dbcluster db list` shows the databases; a pattern is a whole name, with * for any characters',
  })
}
