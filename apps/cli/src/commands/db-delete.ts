import type { Client } from '@dbcluster/client'
import { DbClusterError } from '@dbcluster/protocol'
import type { Command } from 'commander'
import { askUser } from './ask-user.js'
import { withDatabase } from './database-connection.js'
import type { ConnectionOptions, ProcessInit } from './key-connection.js'
import { databaseOptions } from './options.js'

interface DeleteOptions extends ConnectionOptions {
  readonly app?: string
  readonly yes?: true
  readonly erase?: true
}

/** `dbcluster db delete`. */
export const addDeleteCommand = (db: Command, init: ProcessInit): void => {
  databaseOptions(db.command('delete'))
    .description('delete a database on all nodes; asks first')
    .argument('<name>', 'name of the database, such as users')
    .option('--erase', 'also remove its backups, its history and its name in keys; works for a deleted database too')
    .option('--yes', 'do not ask')
    .action((given: string, { yes, erase, ...options }: DeleteOptions) =>
      withDatabase(given, { ...init, ...options }, async ({ client, name }) => {
        if (yes !== true) await confirm(name, erase ? 'erase it for good, with all backups' : 'delete it')
        if (!(await deleteOne(client, name, { given, erase }))) process.exitCode = 1
      }),
    )
}

/**
 * Deletes or erases one database, and prints the outcome.
 * @param how `given` is the name that other commands take
 * @returns false if a node has yet to erase it
 */
const deleteOne = async (
  client: Client,
  name: string,
  { given, erase }: { readonly given: string; readonly erase?: boolean | undefined },
): Promise<boolean> => {
  if (erase !== true) {
    const { keys } = await client.databases.delete(name, { listKeys: true })
    process.stdout.write(`${name} is deleted; for 7 days, \`dbcluster db restore ${given}\` brings it back\n`)
    const ids = keys.map((key) => (key.name === undefined ? key.id : `${key.id} (${key.name})`)).join(', ')
    if (ids !== '')
      process.stderr.write(`These keys still open the name ${name}; \`dbcluster keys revoke\` ends one: ${ids}\n`)
    return true
  }
  const { keys, copies, pending_nodes, notes } = await client.databases.erase(name)
  const lines = [
    pending_nodes.length === 0 ? `${name} is erased` : `${name} is deleted, and not yet erased on all nodes`,
    ...(keys.length === 0 ? [] : [`Keys that have lost the name: ${keys.join(', ')}`]),
    ...copies.map(
      ({ database, deleted }) =>
        `${deleted ? 'The backups of the deleted copy' : 'The copy'} ${database} still ${deleted ? 'have' : 'has'} its rows`,
    ),
    ...notes,
  ]
  process.stdout.write(`${lines.join('\n')}\n`)
  return pending_nodes.length === 0
}

/** @throws DbClusterError `CANCELLED` */
const confirm = async (name: string, what: string): Promise<void> => {
  const typed = await askUser(`Type the name of the database to ${what} (${name}): `)
  if (typed === name) return
  throw new DbClusterError('CANCELLED', `${JSON.stringify(typed)} is not ${name}: nothing was done`, {
    hint: 'in a script, --yes answers the question',
  })
}
