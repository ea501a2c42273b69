import { tmpdir } from 'node:os'
import { createClient } from '@dbcluster/client'
import { bareBinary, type TestCluster } from '@dbcluster/testkit'
import { LargeDatabase, type LargeSetting } from './large/large-database.js'
import { importStep, laterSteps, MIGRATION_SECONDS, STEPS, type Step } from './large/steps.js'
import { freeDiskBytes, type Peaks, watchPeaks } from './large/watch.js'
import { format } from './many/many-report.js'
import { progress } from './many/progress.js'
import { STALL_MS, within } from './many/within.js'
import { reasonOf } from './reason.js'
import { markdownTable } from './report.js'
import { startOurs } from './throughput/clusters.js'
import { chosen, OptionError, positiveInteger, refuseOthers } from './throughput/options.js'

const MEGABYTES = 2_000
/** Two databases with three replicas, their snapshots and backups, and the WALs of the rebuild. */
const COPIES_ON_DISK = 30
/** The run ends when less is free, so that it does not fill the disk. */
const RESERVE_BYTES = 3e9
const LIMIT_MS_PER_MEGABYTE = 250
const PROGRESS_EVERY_MS = 20_000

/** Options of the command line, as `parseArgs` takes them. */
export const LARGE_OPTIONS = { megabytes: { type: 'string' }, parts: { type: 'string' } } as const

/** Their section of `--help`. */
export const LARGE_USAGE = `Of large, which exits with 1 when a step fails:
  --megabytes N     the size of the database (${MEGABYTES}); the temporary directory needs ${COPIES_ON_DISK} times as much
  --parts ${STEPS.join(',')}`

interface Outcome {
  readonly title: string
  readonly failures: string[]
  seconds?: number
  peaks?: Peaks
  isIntact?: boolean
}

interface Run extends LargeSetting {
  /** On the disk, before the run. */
  readonly freeBytes: number
}

/** The life of one large database with three replicas. @throws OptionError if the disk is too small */
export const benchLarge = async (
  _runs: number,
  values: { readonly [K in keyof typeof LARGE_OPTIONS]?: string },
): Promise<string> => {
  refuseOthers('large', Object.keys(LARGE_OPTIONS), values)
  const megabytes = positiveInteger('megabytes', values.megabytes ?? MEGABYTES)
  const parts = chosen('parts', STEPS, values.parts)
  const [freeBytes, neededBytes] = [freeDiskBytes(), COPIES_ON_DISK * megabytes * 1e6 + RESERVE_BYTES]
  if (freeBytes < neededBytes) {
    const sizes = `${format(neededBytes / 1e9)} GB, and ${tmpdir()} has ${format(freeBytes / 1e9)} GB free`
    throw new OptionError(`--megabytes ${megabytes} needs ${sizes}: choose less, or set TMPDIR`)
  }
  await using cluster = await startNodes()
  await using client = createClient({ url: cluster.nodes[0]?.url ?? '', apiKey: cluster.key })
  const run = { cluster, client, megabytes, freeBytes, limitMs: STALL_MS + LIMIT_MS_PER_MEGABYTE * megabytes }
  const db = new LargeDatabase(run, 'large')
  const later = laterSteps(run, db)
  const outcomes: Outcome[] = []
  let canGoOn = true
  for (const step of [importStep(run, db), ...parts.map((part) => later[part])]) {
    const outcome: Outcome = { title: step.title, failures: [] }
    outcomes.push(outcome)
    if (!canGoOn) continue
    const fail = (prefix: string) => (error: unknown) => {
      outcome.failures.push(`${prefix}${reasonOf(error)}`)
      progress(`  failed: ${outcome.failures.at(-1)}`)
      process.exitCode = 1
      return false
    }
    const isDone = await whileDiskLasts(measure(run, step, outcome)).then(() => true, fail(''))
    const exists = isDone || outcomes.length > 1
    if (exists) outcome.isIntact = await whileDiskLasts(db.check()).then(() => true, fail('afterwards, '))
    canGoOn = outcome.isIntact === true
  }
  return report(outcomes, megabytes)
}

/** The fourth node is down until the repair. */
const startNodes = async (): Promise<TestCluster> => {
  const sets = [
    // The nodes run in the directory of the cluster, which is removed also after Ctrl-C.
    'backup.directory=.',
    'database.balance=false',
    // The default. With the shorter one of test clusters, a busy node counts as lost.
    'discovery.health_check_interval=10s',
    `http.transaction_timeout=${MIGRATION_SECONDS}s`,
  ]
  const cluster = await startOurs({ nodes: 4, gateway: false, sets }, undefined)
  await cluster.nodes.at(-1)?.kill('SIGTERM')
  progress(`the logs of the nodes are in ${cluster.directory}`)
  return cluster
}

const measure = async ({ cluster, freeBytes, limitMs }: Run, step: Step, outcome: Outcome): Promise<void> => {
  progress(`${step.title}, at ${new Date().toISOString()}`)
  await step.prepare?.()
  using watch = watchPeaks(cluster, freeBytes)
  const sinceMs = performance.now()
  await within(step.title, step.work(AbortSignal.timeout(limitMs)), limitMs).finally(() => {
    outcome.seconds = (performance.now() - sinceMs) / 1_000
    outcome.peaks = { ...watch.peaks }
    progress(
      `  ${figuresOf(outcome)
        .map((figure, at) => `${FIGURES[at]}: ${figure}`)
        .join('; ')}`,
    )
  })
  await step.check?.()
}

/** Shows progress meanwhile. @throws Error when the disk is nearly full */
const whileDiskLasts = (work: Promise<void>): Promise<void> => {
  const timers = [
    setInterval(() => progress(`  running; ${format(freeDiskBytes() / 1e9)} GB are free`), PROGRESS_EVERY_MS),
  ]
  const full = new Promise<never>((_, reject) => {
    timers.push(setInterval(() => freeDiskBytes() < RESERVE_BYTES && reject(new Error('the disk is nearly full')), 500))
  })
  return Promise.race([work, full]).finally(() => timers.forEach(clearInterval))
}

const FIGURES = ['seconds', 'node, MB', 'helpers, MB', 'rqlited, MB', 'disk, GB']

const figuresOf = ({ seconds = Number.NaN, peaks }: Outcome): readonly string[] =>
  peaks === undefined
    ? FIGURES.map(() => '')
    : [seconds, peaks.node / 1e6, peaks.helpers / 1e6, peaks.rqlited / 1e6, peaks.disk / 1e9].map(format)

const resultOf = ({ failures, isIntact }: Outcome): string => {
  if (failures.length > 0) return isIntact ? 'failed, data intact' : 'failed'
  return isIntact ? 'data intact' : 'skipped'
}

const report = async (outcomes: readonly Outcome[], megabytes: number): Promise<string> => {
  const rows = outcomes.map((outcome) => [outcome.title, ...figuresOf(outcome), resultOf(outcome)])
  const reasons = outcomes.flatMap(({ title, failures }) => failures.map((text) => `- Failed: ${title}: ${text}`))
  return [
    `# A database of ${megabytes.toLocaleString('en-US')} MB`,
    markdownTable(['', ...FIGURES, 'result'], rows),
    ...(reasons.length === 0 ? [] : [reasons.join('\n')]),
    'Memory is the peak on any one node, without the pages of files. Disk is the peak of all nodes and the backup store together.',
    `rqlite ${(await bareBinary()).version}, three replicas on one machine, timing \`lan\`.\n`,
  ].join('\n\n')
}
