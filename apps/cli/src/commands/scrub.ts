import { setTimeout as pause } from 'node:timers/promises'
import {
  type DamagedDatabase,
  DbClusterError,
  internalName,
  type RequestedScrub,
  type ScrubStatus,
  toDbClusterError,
} from '@dbcluster/protocol'
import { type Command, Option } from 'commander'
import type { Environment } from '../connection/choose-data-dir.js'
import { askForLabels, type LabelOf } from '../connection/find-node.js'
import { type OperatorLine, withOperatorLine } from '../connection/operator-line.js'
import { describeDamaged, describeRepairs, describeScrubStatus } from '../terminal/describe-scrub.js'
import { nodeOption } from '../terminal/options.js'
import { ProgressLine } from '../terminal/progress-line.js'
import { formatCount } from '../terminal/units.js'

const POLL_MS = 500
/** How long the command waits for a node that restarts during the scrub, and for the repairs after it. */
const PATIENCE_MS = 120_000

interface ScrubOptions {
  readonly dataDir?: string
  readonly json?: true
  readonly status?: true
  readonly cancel?: true
  readonly wait: boolean
}

/** A scrub that is over, and the status of that moment. */
export interface Scrubbed {
  readonly scrub: RequestedScrub
  readonly status: ScrubStatus
}

/** `dbcluster scrub`. */
export const addScrubCommand = (program: Command, environment: Environment): void => {
  program
    .command('scrub')
    .description('verify all replicas now, and repair damage; exit code 1 if damage or unverified replicas are left')
    .argument('[name]', 'only this database, such as myapp_users')
    .addOption(new Option('--status', 'only show the age of the last scrub, and the repairs').conflicts('cancel'))
    .option('--cancel', 'end all requested scrubs; Ctrl+C only ends this command')
    .addOption(new Option('--no-wait', 'only begin the scrub').conflicts(['status', 'cancel']))
    .addOption(nodeOption())
    .option('--json', 'as JSON')
    .action((name: string | undefined, { dataDir, ...options }: ScrubOptions) => {
      if (name !== undefined && (options.status ?? options.cancel))
        throw new DbClusterError('INVALID_REQUEST', `--${options.status ? 'status' : 'cancel'} takes no database`, {
          hint: `leave out ${name}`,
        })
      return withOperatorLine({ ...environment, dataDir }, async (line) => {
        const { value, text, isWell } = await run(line, name, options)
        process.stdout.write(`${options.json === true ? JSON.stringify(value, undefined, 2) : text}\n`)
        if (!isWell) process.exitCode = 1
      })
    })
}

const run = async (
  line: OperatorLine,
  given: string | undefined,
  options: ScrubOptions,
): Promise<{ readonly value: object; readonly text: string; readonly isWell: boolean }> => {
  if (options.status === true) {
    const value = await line.ask({ op: 'scrubStatus' })
    return { value, text: describeScrubStatus(value, Date.now()), isWell: value.damaged.length === 0 }
  }
  if (options.cancel === true) {
    const value = await line.ask({ op: 'cancelScrub' })
    const silent = value.silent_nodes.map(await askForLabels(line))
    const text = `No requested scrub runs any more${silent.length > 0 ? `, except perhaps on ${silent.join(', ')}: repeat this when all nodes answer` : ''}.`
    return { value, text, isWell: silent.length === 0 }
  }
  const found = given === undefined ? undefined : await line.findName(given)
  const labelOf = await askForLabels(line)
  const begun = await line.ask({ op: 'scrub', ...(found && { name: internalName(found.app, found.database) }) })
  if (!options.wait) {
    const text = ['The scrub has begun. `dbcluster scrub --status` shows it.', ...describeMissing(begun, labelOf)]
    return { value: begun, text: text.join('\n'), isWell: begun.missing_nodes.length === 0 }
  }
  const progress = new ProgressLine(process.stderr)
  const poll = (): Promise<ScrubStatus> => pause(POLL_MS).then(() => line.ask({ op: 'scrubStatus' }))
  const scrubbed = await followScrub(begun, { poll, show: (text) => progress.show(text) }).finally(() =>
    progress.clear(),
  )
  return concludeScrub(scrubbed, labelOf, Date.now())
}

/** Polls until a scrub and its repairs are over. @throws DbClusterError the error of the polls, if they keep failing */
export const followScrub = async (
  begun: RequestedScrub,
  { poll, show }: { poll(): Promise<ScrubStatus>; show(text: string): void },
): Promise<Scrubbed> => {
  let scrub = begun
  let activeMs = performance.now()
  const isPatient = (): boolean => performance.now() - activeMs < PATIENCE_MS
  for (;;) {
    const status = await poll().catch((error: unknown) => {
      if (!toDbClusterError(error).retryable || !isPatient()) throw error
      show('The node does not answer. The scrub goes on when it is back')
    })
    if (status === undefined) continue
    scrub = status.requested.find(({ id }) => id === begun.id) ?? withoutNodes(scrub, status)
    // A node continues its part after a restart. One that was down from the start has no part.
    const isAway = (peerId: string): boolean =>
      status.silent_nodes.includes(peerId) && !begun.missing_nodes.includes(peerId)
    const away = scrub.missing_nodes.filter(isAway).length
    const repairing = damageLeft({ scrub, status }).filter(({ state }) => state === 'repairing').length
    if (scrub.state === 'running') {
      activeMs = performance.now()
      show(`Scrubbing: ${describeCounts(scrub)}`)
    } else if (scrub.state === 'cancelled' || away + repairing === 0 || !isPatient()) return { scrub, status }
    else
      show(
        `Waiting for ${away > 0 ? formatCount(away, 'node') : `the repair of ${formatCount(repairing, 'database')}`}`,
      )
  }
}

/** A scrub that no node reports any more, because its nodes are silent or have forgotten it. */
const withoutNodes = (last: RequestedScrub, { silent_nodes }: ScrubStatus): RequestedScrub => ({
  ...last,
  state: silent_nodes.length > 0 ? 'ended' : 'cancelled',
  missing_nodes: silent_nodes,
})

const damageLeft = ({ scrub, status }: Scrubbed): readonly DamagedDatabase[] =>
  status.damaged.filter(({ database }) => database === (scrub.database ?? database))

const describeCounts = ({ total, sound, mended, damaged, differing, unverified }: RequestedScrub): string => {
  const verified = sound + mended + damaged + differing
  const others = Object.entries({ mended, damaged, differing, unverified }).filter(([, count]) => count > 0)
  return [
    `${verified.toLocaleString('en')} of ${formatCount(total, 'replica')} checked`,
    ...others.map(([word, count]) => `${count.toLocaleString('en')} ${word}`),
  ].join(', ')
}

const describeMissing = ({ missing_nodes }: RequestedScrub, labelOf: LabelOf): readonly string[] =>
  missing_nodes.map(
    (peerId) => `The replicas on ${labelOf(peerId)} are not verified.\n  Next: when that node serves, scrub again`,
  )

/** What the command prints after a scrub, and whether nothing is left to do. */
export const concludeScrub = (
  scrubbed: Scrubbed,
  labelOf: LabelOf,
  nowMs: number,
): { readonly value: object; readonly text: string; readonly isWell: boolean } => {
  const { scrub, status } = scrubbed
  const { state, unverified, unverified_databases: names, started_at } = scrub
  const damaged = damageLeft(scrubbed)
  const repairs = status.repairs.filter(
    ({ at, database }) => at >= started_at && database === (scrub.database ?? database),
  )
  const left = [
    ...(state === 'cancelled' ? ['The scrub was cancelled.'] : []),
    ...damaged.map((one) => describeDamaged(status, one)),
    ...(unverified > 0
      ? [
          `Not verified: ${names.join(', ')}. Such a replica starts, stops or moves, or another node with a replica does not answer.\n  Next: dbcluster db status ${names[0]}`,
        ]
      : []),
    ...describeMissing(scrub, labelOf),
  ]
  const isWell = left.length === 0
  const verdict = scrub.sound === scrub.total ? ' All are sound.' : ' No damage is left.'
  const text = [
    `${describeCounts(scrub)}.${isWell ? verdict : ''}`,
    ...(repairs.length > 0 ? [describeRepairs(status, repairs, nowMs)] : []),
    ...left,
  ].join('\n\n')
  return { value: { ...scrub, repairs, damage_left: damaged }, text, isWell }
}
