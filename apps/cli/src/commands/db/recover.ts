import { DbClusterError, type RecoveryResult, splitInternalName, toDbClusterError } from '@dbcluster/protocol'
import type { Command } from 'commander'
import pLimit from 'p-limit'
import type { Environment } from '../../connection/choose-data-dir.js'
import { askForLabels, type LabelOf } from '../../connection/find-node.js'
import { fetchPages } from '../../connection/list-pages.js'
import { type OperatorLine, withOperatorLine } from '../../connection/operator-line.js'
import { askUser } from '../../terminal/ask-user.js'
import { nodeOption } from '../../terminal/options.js'

/** How many databases are recovered in parallel. One at a time would be slow, because a recovery waits several seconds for the surviving replica. */
const AT_ONCE = 4

interface RecoverOptions {
  readonly dataDir?: string
  readonly all?: true
  readonly confirm?: string
  readonly yes?: true
}

/** `dbcluster db recover`. */
export const addRecoverCommand = (db: Command, environment: Environment): void => {
  db.command('recover')
    .description('recover databases that lost a majority of their replicas for good, from the best remaining replica')
    .argument('[name]', 'app and name of the database, such as myapp_users')
    .option('--all', 'every database that is unavailable')
    .addOption(nodeOption())
    .option('--confirm <name>', 'the name of the database again, to skip the question')
    .option('--yes', 'with --all: do not ask')
    .action((name: string | undefined, { dataDir, all, confirm, yes }: RecoverOptions) => {
      if ((name === undefined) !== (all === true))
        throw new DbClusterError('INVALID_REQUEST', 'name one database, or use --all', {
          hint: '`dbcluster db list --unhealthy` shows the databases that lack replicas',
        })
      return withOperatorLine({ ...environment, dataDir }, (line) =>
        name === undefined ? recoverAll(line, yes === true) : recoverOne(line, name, confirm),
      )
    })
}

const recoverOne = async (line: OperatorLine, name: string, given: string | undefined): Promise<void> => {
  const { app, database } = await line.findName(name)
  const left = await line.ask({ op: 'recover', database }, app)
  const labelOf = await askForLabels(line)
  process.stdout.write(`${describeLeft(name, left, labelOf)}\n`)
  if (left.chosen === null) throw nothingLeft(name)
  const typed = given ?? (await askUser(`Type the name of the database to go on (${name}): `))
  if (typed !== name) {
    throw new DbClusterError('CANCELLED', `${JSON.stringify(typed)} is not ${name}: nothing was done`)
  }
  const { chosen } = await line.ask({ op: 'recover', database, confirm: database }, app)
  process.stdout.write(
    `${name} was recovered from the replica of ${labelOf(chosen ?? left.chosen)}; new replicas are being added\n`,
  )
}

/** Recovers all unavailable databases. A failed recovery does not stop the others; the command can be repeated. */
export const recoverAll = async (line: OperatorLine, isSure: boolean): Promise<void> => {
  const databases = (await fetchPages<'inventory'>(line.ask, { op: 'inventory' })).flatMap((page) => page.databases)
  const names = databases.filter(({ status }) => status === 'unavailable').map(({ database }) => database)
  const of = `of ${databases.length} databases`
  if (names.length === 0) return void process.stdout.write(`none ${of} is unavailable: there is nothing to recover\n`)
  const lost = `${names.length} ${of} have lost the majority of their replicas:`
  process.stdout.write(`${[lost, ...names.map((name) => `  ${name}`), '', WHAT_MAY_BE_LOST].join('\n')}\n`)
  if (!isSure && (await askUser('Type "yes" to recover them: ')) !== 'yes')
    throw new DbClusterError('CANCELLED', 'nothing was done')
  const labelOf = await askForLabels(line)
  let failures = 0
  await pLimit(AT_ONCE).map(names, async (name) => {
    const { app, database } = splitInternalName(name)
    try {
      const { chosen } = await line.ask({ op: 'recover', database, confirm: database }, app)
      if (chosen === null) throw nothingLeft(name)
      process.stdout.write(`${name}: recovered from the replica of ${labelOf(chosen)}\n`)
    } catch (thrown) {
      const { code, message } = toDbClusterError(thrown)
      // `CONFLICT` means that the replicas have elected a leader meanwhile.
      if (code === 'CONFLICT') process.stdout.write(`${name}: has a leader again, and needs no recovery\n`)
      else process.stderr.write(`${name}: ${message}\n`)
      if (code !== 'CONFLICT') failures += 1
    }
  })
  if (failures > 0)
    throw new DbClusterError('DATABASE_UNAVAILABLE', `${failures} databases were not recovered`, {
      hint: 'run the command again to retry them',
    })
}

const nothingLeft = (name: string): DbClusterError =>
  new DbClusterError('DATABASE_UNAVAILABLE', `no remaining replica of ${name} can be used`, {
    hint: 'bring a node with a replica back, or restore a backup into a new database',
  })

const WHAT_MAY_BE_LOST = [
  'WHAT MAY BE LOST: writes that only the missing replicas have. dbcluster acknowledges a write when a majority has it,',
  'and the missing replicas may have been that majority. If a missing node comes back, it moves its copy to its',
  'data_dir/quarantine. dbcluster does not merge that copy. Make sure that the missing nodes are down: if they are only',
  'cut off and still serve, the writes that they accept from now on are lost too.',
].join('\n')

const describeLeft = (name: string, { survivors, missing, chosen }: RecoveryResult, labelOf: LabelOf): string =>
  [
    `Remaining replicas of ${name}, the best first:`,
    ...survivors.map(
      ({ peer_id, last_term, last_index, unusable }) =>
        `  ${labelOf(peer_id)}  last entry ${last_index} of term ${last_term}${unusable === undefined ? '' : `  cannot be used: ${unusable}`}`,
    ),
    ...(survivors.length === 0 ? ['  none'] : []),
    `Nodes with a replica that do not answer: ${missing.length === 0 ? 'none' : missing.map(labelOf).join(', ')}`,
    '',
    WHAT_MAY_BE_LOST,
    ...(chosen === null ? [] : ['', `The database will be recovered from the replica of ${labelOf(chosen)}.`]),
  ].join('\n')
