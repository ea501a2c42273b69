import type { Client, JobInfo } from '@dbcluster/client'
import { LIMITS, type ListFilters, toDbClusterError } from '@dbcluster/protocol'
import { namesOf } from '../../selection/targets.js'
import { listed } from '../../terminal/listed.js'
import { formatCount } from '../../terminal/units.js'
import type { Outcome } from './each.js'
import { hasChanged, type Run } from './report.js'

/** The inputs of `migrateInRounds`: the filters that select databases, and functions to migrate databases and to print a message. */
export interface Rounds {
  readonly client: Client
  readonly filters: ListFilters
  /** Migrates the named databases. It stops after too many failures, and returns no outcome for the remaining databases. */
  readonly migrate: (names: readonly string[]) => Promise<readonly Outcome[]>
  readonly note: (text: string) => void
}

/** The maximum number of rounds in `migrateInRounds`. The limit ends the command even if new, unmigrated databases keep appearing. */
const ROUNDS_MAX = 10
const POLL_MS = 250
/** The longest wait for running jobs that copy a template or create a branch. */
const WAIT_MAX_MS = 600_000
/** How long to wait for possible copies of a template when the jobs cannot be listed. A copy usually takes about a second. */
const UNSEEN_MS = 10_000

/**
 * Migrates the selected databases, templates first. Meanwhile, new databases may still be copied from a template with the old schema.
 * Further rounds migrate those new databases, until a round changes nothing.
 */
export const migrateInRounds = async (names: readonly string[], rounds: Rounds): Promise<Run> => {
  const { client, filters, migrate, note } = rounds
  const outcomes = new Map<string, Outcome>()
  const end = (left: readonly string[], unfinished?: string): Run => ({
    outcomes: [...outcomes.keys()].sort().map((name) => outcomes.get(name) as Outcome),
    notTried: left,
    ...(unfinished && { unfinished }),
  })
  /** Migrates a batch of databases and stores their outcomes. @returns the names of the databases that were changed */
  const work = async (batch: readonly string[]): Promise<readonly string[]> => {
    const done = await migrate(batch)
    for (const outcome of done) outcomes.set(outcome.database, outcome)
    return done.filter(hasChanged).map(({ database }) => database)
  }
  const isTemplate = await findTemplates(rounds)
  for (let [round, todo] = [1, names]; ; round++) {
    const templates = await work(todo.filter(isTemplate))
    const unseenUntilMs = templates.length === 0 ? 0 : performance.now() + UNSEEN_MS
    const changed = new Set([...templates, ...(await work(todo.filter((name) => !isTemplate(name))))])
    const left = todo.filter((name) => !outcomes.has(name))
    // Wait for the jobs that are copying a just-migrated database. A job that started before the migration creates an unmigrated copy.
    // In round 1, treat all selected databases as just migrated, because a previous run of this command may have changed them.
    const sources = round === 1 ? new Set(todo) : changed
    if (left.length > 0 || sources.size === 0) return end(left)
    try {
      const { running, isComplete } = await waitForCopies(rounds, sources)
      if (running.length > 0) return end(running, `${listed(running)}: still being made from an earlier state`)
      if (!isComplete && unseenUntilMs > performance.now()) {
        note(
          'Waiting some seconds for sign-ups that may have begun. To wait for their end, use an admin key while all nodes are up',
        )
        await pause(unseenUntilMs - performance.now())
      }
      todo = (await namesOf(client, filters)).filter((name) => !outcomes.has(name))
    } catch (error) {
      return end([], `The search for new databases failed: ${toDbClusterError(error).message}`)
    }
    if (round === ROUNDS_MAX && todo.length > 0)
      return end(todo, 'New databases keep arriving without the files. Select their template too')
  }
}

/** Guesses which databases are templates, since there is no template flag. A wrong guess only costs another round of migrations. */
const findTemplates = async ({ client, filters }: Rounds): Promise<(name: string) => boolean> => {
  const recent = await client.jobs.list({ limit: LIMITS.jobsListed }).catch(() => undefined)
  const sources = recent?.jobs.flatMap(({ kind, source }) => (kind === 'create' && source) || []) ?? []
  const known = new Set([...(filters.match ?? []), ...sources])
  return (name) => known.has(name) || name.includes('template')
}

/**
 * Waits for the running jobs that copy one of `sources`. A copy may need migrating, but is not listed as a database until its job ends.
 * @returns the databases that are still being created, and whether the command could list the jobs of all nodes
 */
const waitForCopies = async (
  { client, note }: Rounds,
  sources: ReadonlySet<string>,
): Promise<{ readonly running: readonly string[]; readonly isComplete: boolean }> => {
  const untilMs = performance.now() + WAIT_MAX_MS
  let awaited: readonly JobInfo[] | undefined
  for (;;) {
    const list = await client.jobs.list({ state: 'running', limit: LIMITS.jobsListed }).catch((error: unknown) => {
      const { code } = toDbClusterError(error)
      // Assume that no copy is running. A server that is too old to list jobs cannot create databases from templates either.
      if (code === 'UPGRADE_REQUIRED') return { jobs: [], unreachable: [] }
      if (code === 'FORBIDDEN') return undefined
      throw error
    })
    const copies = list?.jobs.filter(({ state, source = '' }) => state === 'running' && sources.has(source)) ?? []
    if (awaited === undefined && copies.length > 0)
      note(`Waiting for ${formatCount(copies.length, 'database')} being made`)
    awaited = awaited?.filter(({ job }) => copies.some((one) => one.job === job)) ?? copies
    if (awaited.length === 0 || performance.now() > untilMs)
      return { running: awaited.map(({ database }) => database), isComplete: list?.unreachable.length === 0 }
    await pause(POLL_MS)
  }
}

const pause = (delayMs: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, delayMs))
