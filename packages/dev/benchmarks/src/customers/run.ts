import { once } from 'node:events'
import { mkdirSync, mkdtempSync, realpathSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { startReaper, type TestNode } from '@dbcluster/testkit'
import { progress } from '../many/progress.js'
import { treeUsage } from '../processor-time.js'
import { memoryOfNode } from '../resident.js'
import { chosen, positive, positiveInteger } from '../throughput/options.js'
import { Journal, type StepTotals } from './journal.js'
import { Network } from './network.js'

const DEFAULTS = { minutes: '90', seconds: '60' }
const SAMPLE_EVERY_MS = 1_000

/** Options of the command line, as `parseArgs` takes them. */
export const CUSTOMERS_OPTIONS = {
  minutes: { type: 'string' },
  directory: { type: 'string' },
  steps: { type: 'string' },
  stay: { type: 'boolean' },
} as const

/** Their section of `--help`. */
export const CUSTOMERS_USAGE = `Of customers, replace, migrate, scrub and collect, which exit with 1 when a request fails, a row is wrong or a step is not complete:
  --databases N     the same as --runs
  --directory DIR   keeps the nodes and the results there; the same command then continues
  --minutes N       stops after this time (${DEFAULTS.minutes}), as it does at Ctrl-C
  --steps A,B       only these steps, also if they are complete, with the databases that exist
  --seconds N       how long idle nodes are measured (${DEFAULTS.seconds}), after twice as long a rest
  --stay            prints the address of the dashboard at the end, and leaves the nodes up until --minutes or Ctrl-C`

/** The options as they were given. */
export type RunValues = {
  readonly [K in 'databases' | 'minutes' | 'directory' | 'steps' | 'seconds']?: string | undefined
} & { readonly stay?: boolean | undefined }

/** What a step works with. */
export interface Run {
  readonly directory: string
  readonly network: Network
  readonly journal: Journal
  /** Those of the present step. */
  readonly totals: StepTotals
  /** The number of sign-ups that is wanted. */
  readonly databases: number
  readonly idleMs: number
  /** Aborts when the command must stop. A step then throws, and the next command continues it. */
  readonly signal: AbortSignal
}

/** One step, and the network that runs meanwhile. */
export interface Step {
  readonly work: (run: Run) => Promise<void>
  /** The name of the network's folder. @default network */
  readonly at?: string
  /** Further settings of the nodes. They restart if the last step had others. */
  readonly sets?: readonly string[]
}

/** A long run. */
export interface RunInit {
  readonly steps: Readonly<Record<string, Step>>
  /** Whether the nodes have a backup store. */
  readonly hasStore: boolean
}

/** Makes a benchmark that runs its steps in order, and continues where the last command in its directory stopped. */
export const resumable =
  ({ steps, hasStore }: RunInit) =>
  async (runs: number, values: RunValues): Promise<string> => {
    const databases = positiveInteger('databases', values.databases ?? runs)
    const idleMs = 1_000 * positive('seconds', values.seconds ?? DEFAULTS.seconds)
    const signal = stopSignal(positive('minutes', values.minutes ?? DEFAULTS.minutes))
    const names = chosen('steps', steps, values.steps)
    const directory = directoryOf(values)
    const journal = new Journal(join(directory, 'journal.json'))
    const store = join(directory, 'store')
    if (hasStore) mkdirSync(store, { recursive: true })
    const sets = hasStore ? [`backup.directory=${store}`] : []
    let present: (Required<Omit<Step, 'work'>> & { readonly network: Network }) | undefined
    const switchTo = async ({ at = 'network', sets: more = [] }: Omit<Step, 'work'> = {}): Promise<Network> => {
      if (present?.at === at && String(present.sets) === String(more)) return present.network
      await present?.network.stop()
      progress(`starting the nodes in ${join(directory, at)}`)
      present = { at, sets: more, network: await Network.open(join(directory, at), [...sets, ...more]) }
      await present.network.start()
      return present.network
    }
    try {
      for (const name of names) {
        if (journal.totalsOf(name).isComplete && values.steps === undefined) continue
        const { work, ...where } = steps[name] as Step
        const network = await switchTo(where)
        progress(name)
        await measure({ directory, network, journal, totals: journal.begin(name), databases, idleMs, signal }, work)
        signal.throwIfAborted()
      }
      if (values.stay === true) await stay(await switchTo(present), signal)
    } catch (error) {
      if (!signal.aborted) journal.fail('the run', error)
      process.exitCode = 1
    } finally {
      await present?.network.stop()
    }
    if (journal.content.failures.count > 0) process.exitCode = 1
    return journal.report()
  }

/** The directory of `--directory`, or one that is removed at the end. */
export const directoryOf = ({ directory }: RunValues): string => {
  if (directory !== undefined) return resolve(process.env.INIT_CWD ?? '', directory)
  const temporary = mkdtempSync(join(realpathSync(tmpdir()), 'dbcluster-test-'))
  startReaper(temporary)
  return temporary
}

const stopSignal = (minutes: number): AbortSignal => {
  const stopping = new AbortController()
  setTimeout(() => stopping.abort(), 60_000 * minutes).unref()
  for (const name of ['SIGINT', 'SIGTERM']) process.on(name, () => stopping.abort())
  return stopping.signal
}

/** Runs a step. Each second, it adds what the nodes have used to the totals, and saves the journal. */
const measure = async (run: Run, work: Step['work']): Promise<void> => {
  const { network, journal, totals } = run
  const usedMs = new Map(network.running.map((node) => [node.pid, processorMsOf(node)]))
  let sampledMs = performance.now()
  const sample = (): void => {
    for (const node of network.running) {
      const [before = 0, now] = [usedMs.get(node.pid), processorMsOf(node)]
      usedMs.set(node.pid, Math.max(before, now))
      totals.processorSeconds += Math.max(0, now - before) / 1_000
      totals.peakBytes = Math.max(totals.peakBytes, memoryOfNode(node))
    }
    totals.seconds += (performance.now() - sampledMs) / 1_000
    sampledMs = performance.now()
    journal.save()
  }
  const timer = setInterval(sample, SAMPLE_EVERY_MS)
  try {
    await work(run)
    totals.isComplete = true
  } finally {
    clearInterval(timer)
    sample()
  }
}

/** The processor time of a node with its processes; 0 if it has just ended. A reading fails when a process exits, so it is repeated. */
export const processorMsOf = (node: Pick<TestNode, 'pid'>, attempts = 5): number => {
  try {
    return treeUsage(node.pid).processorMs
  } catch {
    return attempts > 1 ? processorMsOf(node, attempts - 1) : 0
  }
}

const stay = async (network: Network, signal: AbortSignal): Promise<void> => {
  const { url, dataDir } = network.node(0)
  progress(`the dashboard is at ${url}, with the key ${network.key}. Commands take --data-dir ${dataDir}`)
  if (!signal.aborted) await once(signal, 'abort')
}
