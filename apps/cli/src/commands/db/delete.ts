import type { Client } from '@dbcluster/client'
import { DbClusterError } from '@dbcluster/protocol'
import type { Command } from 'commander'
import { withDatabase } from '../../connection/database-connection.js'
import type { AppOptions, ProcessInit } from '../../connection/key-connection.js'
import { changeEach } from '../../selection/each-database.js'
import { hasFilters, type SelectorOptions, selectorOptions } from '../../selection/selector.js'
import { withTargets } from '../../selection/targets.js'
import { confirm } from '../../terminal/ask-user.js'
import { databaseOptions } from '../../terminal/options.js'

interface DeleteOptions extends AppOptions, SelectorOptions {
  readonly yes?: true
  readonly erase?: true
  readonly withCopies?: true
}

/** `dbcluster db delete`. */
export const addDeleteCommand = (db: Command, init: ProcessInit): void => {
  selectorOptions(databaseOptions(db.command('delete')))
    .description('delete a database, or many, on all nodes; asks first')
    .argument('[name]', 'name of the database, such as users; none with --match or --label')
    .option('--erase', 'also remove its backups, its history and its name in keys; works for a deleted database too')
    .option('--with-copies', 'with --erase: also erase its branches and restored copies, and theirs')
    .option('--yes', 'do not ask')
    .action((given: string | undefined, { yes, erase, withCopies, ...options }: DeleteOptions) => {
      if (withCopies && !erase)
        throw new DbClusterError('INVALID_REQUEST', '--with-copies is for an erasure', { hint: 'add --erase' })
      const forGood = `for good, with all backups${withCopies ? ', branches and restored copies' : ''}`
      if (given !== undefined && !hasFilters(options))
        return withDatabase(given, { ...init, ...options }, async ({ client, name }) => {
          if (yes !== true) {
            if (withCopies) process.stderr.write(await describeCopies(client, name))
            await confirm(name, `Type the name of the database to ${erase ? `erase it ${forGood}` : 'delete it'}`)
          }
          process.stdout.write(`${await deleteOne(client, name, { given, erase, withCopies })}\n`)
        })
      return withTargets(given === undefined ? [] : [given], { ...init, ...options }, async (client, names) => {
        if (yes !== true) {
          process.stderr.write(`${names.join('\n')}\n`)
          if (withCopies) for (const name of names) process.stderr.write(await describeCopies(client, name))
          await confirm(
            String(names.length),
            `Type the number of these databases to ${erase ? `erase them ${forGood}` : 'delete them'}`,
          )
        }
        const app = options.url === undefined && options.app === undefined ? `${(await client.whoami()).app}_` : ''
        await changeEach(names, (name) => deleteOne(client, name, { given: app + name, erase, withCopies }))
      })
    })
}

/** The lines that name the copies that an erasure with copies takes and leaves. */
const describeCopies = async (client: Client, name: string): Promise<string> => {
  const { erasedCopies, erasedCount, copies } = await client.databases.previewErasure(name)
  const more = erasedCount > erasedCopies.length ? `, and ${erasedCount - erasedCopies.length} more` : ''
  const left = copies.length === 0 ? '' : `Copies that stay: ${copies.map(({ database }) => database).join(', ')}\n`
  return `Copies that go with ${name}: ${erasedCopies.join(', ') || 'none'}${more}\n${left}`
}

/**
 * Deletes or erases one database, and returns the message to print. Sets the exit code to 1 if a node has not finished the erasure, or a copy stays that should go.
 * @param given the database name as the user typed it, for the message's hint about `db restore`
 */
const deleteOne = async (
  client: Client,
  name: string,
  { given, erase, withCopies }: { readonly given: string } & Record<'erase' | 'withCopies', true | undefined>,
): Promise<string> => {
  if (erase !== true) {
    const { keys } = await client.databases.deleteAndListKeys(name)
    const ids = keys.map((key) => (key.name === undefined ? key.id : `${key.id} (${key.name})`)).join(', ')
    if (ids !== '')
      process.stderr.write(`These keys still open the name ${name}; \`dbcluster keys revoke\` ends one: ${ids}\n`)
    return `${name} is deleted; for 7 days, \`dbcluster db restore ${given}\` brings it back (unless database.quarantine_retention sets another time)`
  }
  const { keys, copies, pendingNodes, notes, erasedCopies = [] } = await client.databases.erase(name, { withCopies })
  const lines = [
    pendingNodes.length === 0 ? `${name} is erased` : `${name} is deleted, and not yet erased on all nodes`,
    ...(erasedCopies.length === 0 ? [] : [`Copies that went with it: ${erasedCopies.join(', ')}`]),
    ...(keys.length === 0 ? [] : [`Keys that have lost the name: ${keys.join(', ')}`]),
    ...copies.map(
      ({ database, deleted }) =>
        `${deleted ? 'The backups of the deleted copy' : 'The copy'} ${database} still ${deleted ? 'have' : 'has'} its rows`,
    ),
    ...notes,
  ]
  if (pendingNodes.length > 0 || (withCopies && copies.length > 0)) process.exitCode = 1
  return lines.join('\n')
}
