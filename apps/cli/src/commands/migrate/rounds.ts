import type { Client, JobInfo } from '@dbcluster/client'
import { LIMITS, type ListFilters, toDbClusterError } from '@dbcluster/protocol'
import delay from 'delay'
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
const UNSEEN =
  'A node did not list its jobs, so a sign-up there may lack the files. Check the nodes with `dbcluster status`'

/**
 * Migrates the selected databases, templates first. Meanwhile, new databases may still be copied from a template with the old schema.
 * Further rounds migrate those, and databases that a restore has set back, until a round changes nothing.
 */
export const migrateInRounds = async (names: readonly string[], rounds: Rounds): Promise<Run> => {
  const { client, filters, migrate, note } = rounds
  const outcomes = new Map<string, Outcome>()
  let unseen: string | undefined
  const end = (left: readonly string[], unfinished = unseen): Run => ({
    outcomes: [...outcomes.keys()].sort().map((name) => outcomes.get(name) as Outcome),
    notTried: left,
    ...(unfinished && { unfinished }),
  })
  /** Migrates a batch of databases and stores their outcomes. @returns the names of the databases that were changed */
  const work = async (batch: readonly string[]): Promise<readonly string[]> => {
    const done = await migrate(batch)
    for (const one of done)
      if (hasChanged(one) || one.error || !outcomes.has(one.database)) outcomes.set(one.database, one)
    return done.filter(hasChanged).map(({ database }) => database)
  }
  const isTemplate = await findTemplates(rounds)
  for (let [round, todo] = [1, names]; ; round++) {
    const templates = await work(todo.filter(isTemplate))
    const unseenUntilMs = performance.now() + UNSEEN_MS
    const changed = new Set([...templates, ...(await work(todo.filter((name) => !isTemplate(name))))])
    const left = todo.filter((name) => !outcomes.has(name))
    // Wait for the jobs that are copying a just-migrated database. A job that started before the migration creates an unmigrated copy.
    // In round 1, treat all selected databases as just migrated, because a previous run of this command may have changed them.
    const sources = round === 1 ? new Set(todo) : changed
    if (left.length > 0 || sources.size === 0) return end(left)
    try {
      let copies = await waitForCopies(rounds, sources)
      if (!copies.isComplete && copies.running.length === 0 && templates.length > 0) {
        note('Waiting some seconds for sign-ups, because a node does not list its jobs')
        await delay(Math.max(0, unseenUntilMs - performance.now()))
        copies = await waitForCopies(rounds, sources)
        if (!copies.isComplete) unseen = UNSEEN
      }
      const { running } = copies
      if (running.length > 0) return end(running, `${listed(running)}: still being made from an earlier state`)
      const restored = await findRestored(rounds, [...outcomes.values()], isTemplate)
      todo = (await namesOf(client, filters)).filter((name) => !outcomes.has(name) || restored.has(name))
    } catch (error) {
      return end([], `The search for new databases failed: ${toDbClusterError(error).message}`)
    }
    if (round === ROUNDS_MAX && todo.length > 0)
      return end(todo, 'New databases keep arriving without the files. Select their template too')
  }
}

/** Migrates only so many databases that lack a file. Templates wait, so that no sign-up gets the files before the whole run. */
export const migrateFirst = async (count: number, names: readonly string[], rounds: Rounds): Promise<Run> => {
  const isTemplate = await findTemplates(rounds)
  const todo = [...names.filter((name) => !isTemplate(name)), ...names.filter(isTemplate)]
  const outcomes: Outcome[] = []
  for (let left = count; left > 0 && todo.length > 0; ) {
    const done = await rounds.migrate(todo.slice(0, left))
    todo.splice(0, done.length)
    outcomes.push(...done)
    if (done.some(({ error }) => error !== undefined)) break
    left -= done.filter(hasChanged).length
  }
  return { outcomes, notTried: todo }
}

/** The databases that were up to date during this run, and lack a migration again. A restore or an import has replaced them. */
const findRestored = async (
  { client, filters }: Rounds,
  outcomes: readonly Outcome[],
  isTemplate: (name: string) => boolean,
): Promise<ReadonlySet<string>> => {
  const done = new Set(
    outcomes.flatMap(({ database, error, missing }) => (error || missing.length > 0 ? [] : database)),
  )
  const template = [...done].find(isTemplate) ?? [...done][0]
  if (template === undefined) return done
  // There is no such list if that database was deleted meanwhile.
  const { groups = [] } =
    (await client.databases.behind({ ...filters, copies: true, template }).catch(() => undefined)) ?? {}
  const suspects = groups.flatMap(({ state, databases }) =>
    state === 'behind' ? databases : state === 'ahead' ? template : [],
  )
  return new Set(suspects.filter((name) => done.has(name)))
}

/** Guesses which databases are templates, since there is no template flag. A wrong guess only costs another round of migrations. */
const findTemplates = async ({ client, filters }: Rounds): Promise<(name: string) => boolean> => {
  const recent = await client.jobs.list({ limit: LIMITS.jobsListed }).catch(() => undefined)
  const sources = recent?.jobs.flatMap(({ kind, source }) => (kind === 'create' && source) || []) ?? []
  const compared = await client.databases.behind({ ...filters, limit: 1 }).catch(() => undefined)
  const known = new Set([...(filters.match ?? []), ...sources, ...(compared?.templates ?? [])])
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
      if (toDbClusterError(error).code === 'FORBIDDEN') return undefined
      throw error
    })
    const copies = list?.jobs.filter(({ state, source = '' }) => state === 'running' && sources.has(source)) ?? []
    if (awaited === undefined && copies.length > 0)
      note(`Waiting for ${formatCount(copies.length, 'database')} being made`)
    awaited = awaited?.filter((job) => copies.some((one) => isSameJob(one, job))) ?? copies
    if (awaited.length === 0 || performance.now() > untilMs)
      return { running: awaited.map(({ database }) => database), isComplete: list?.unreachable.length === 0 }
    await delay(POLL_MS)
  }
}

/** Only an admin gets the ids of jobs. */
const isSameJob = (a: JobInfo, b: JobInfo): boolean => a.database === b.database && a.startedAt === b.startedAt
