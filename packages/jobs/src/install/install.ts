import { mkdir, rm } from 'node:fs/promises'
import { join } from 'node:path'
import {
  type AdminComponents,
  type JobListComponents,
  type KeyListComponents,
  quotaOf,
  runningJobsOfApp,
  withNetwork,
} from '@dbcluster/admin'
import { checkLife } from '@dbcluster/auth'
import type { CallerRequest } from '@dbcluster/coordinator'
import { COPY_OF } from '@dbcluster/metadata'
import {
  type DatabaseRecord,
  type Decree,
  internalName,
  type JobInfo,
  type SettingValues,
  type TransferStatus,
  toDbClusterError,
} from '@dbcluster/protocol'
import { type RequestContext, usedBytesOf } from '@dbcluster/replica'
import { nextAncestors } from '../erasure/owners.js'
import type { JobContext, Stage, StartJob } from '../work.js'
import { nextBranchPoints } from './branch-point.js'
import { carryMarks } from './carry-marks.js'
import { checkUnreserved, type UnreservedComponents } from './check-unreserved.js'
import { hasTables, seedDatabase, seedIfEmpty } from './empty-target.js'
import { splitSettings } from './first-settings.js'
import { type FollowUp, planFollowUp } from './follow-up.js'
import { prepareLife } from './other-life.js'
import { awaitDecision, INSTALLED, seedOf } from './outcome.js'
import { type InstallPlan, type InstallRequest, planInstall, type Situation } from './plan.js'
import { type SeedSchema, type SeedSchemaComponents, seedSchema } from './seed-schema.js'
import type { Fetched, Source } from './sources/source.js'
import { type FenceComponents, TargetFence } from './target-fence.js'

/** What an {@link Install} needs from the node. */
export type InstallComponents = UnreservedComponents &
  FenceComponents &
  KeyListComponents &
  JobListComponents &
  SeedSchemaComponents &
  Pick<AdminComponents, 'admission' | 'backups' | 'copies' | 'maxSizeBytes' | 'nowMs' | 'replicas' | 'seedsDirectory'>

/** No node runs more installs at once. While the quota has that much room for each node, its check need not list their jobs. */
const INSTALLS_PER_NODE = 80

/**
 * Creates a database from a SQLite file. Imports, restores, branches, promotions of branches, and sign-ups from a template all use this class.
 * If the database exists, its new Raft cluster starts beside the old one. Nothing changes until the network votes to switch to the new cluster.
 */
export class Install {
  readonly #node: InstallComponents
  readonly #context: RequestContext
  readonly #request: InstallRequest
  readonly #name: string
  readonly #seenGeneration: number
  /** A copy of the present has this generation of its source, or a later one. */
  readonly #sourceGeneration: number
  #fence: TargetFence | undefined

  /** @throws DbClusterError `INVALID_NAME` */
  constructor(node: InstallComponents, context: RequestContext, request: InstallRequest) {
    this.#node = node
    this.#context = context
    this.#request = request
    this.#name = internalName(context.principal.app, request.target)
    this.#seenGeneration = node.coordinator.database(this.#name)?.decree.generation ?? 0
    this.#sourceGeneration = (request.source && this.#recordOf(request.source)?.decree.generation) || 0
  }

  /** Refuses an impossible install early, before any file is sent or copied. @throws DbClusterError any error of `planInstall` */
  async check(): Promise<void> {
    await this.#checkUnreserved()
    const record = this.#node.coordinator.database(this.#name)
    if (this.#plan().replaces !== 'empty' || record === undefined) return
    this.#plan({ hasTables: await hasTables(this.#node, this.#context, { database: this.#request.target, record }) })
  }

  /**
   * Checks the app's database quota and starts the job. Both steps are synchronous, so no other job can use up the quota in between.
   * @param fromNetwork the id of the network that made the backup. Set it only when restoring a database under its original name
   */
  start(source: Source, start: StartJob, fromNetwork?: string): Promise<TransferStatus> {
    this.#plan()
    return start((job) => this.#run(source, job, fromNetwork))
  }

  async #run(source: Source, job: JobContext, fromNetwork: string | undefined): Promise<Stage> {
    const { coordinator, seedsDirectory } = this.#node
    const subject = { app: this.#context.principal.app, job: job.id, database: this.#request.target }
    const [request, record] = [this.#request, coordinator.database(this.#name)]
    // A purged database still counts as restored from the network that its last seed begins with.
    const seed = withNetwork(seedOf(subject), request.kind === 'purge' ? record?.decree.seed : fromNetwork)
    const file = join(seedsDirectory, `${seed}.sqlite`)
    if (request.replace && record?.decree.generation === this.#seenGeneration)
      this.#fence = new TargetFence(this.#node, this.#context, { request, record, job: job.id })
    let result = INSTALLED
    try {
      await this.#fence?.raise()
      await mkdir(seedsDirectory, { recursive: true, mode: 0o700 })
      const fetched = await source(file, job)
      await carryMarks(this.#node, this.#context, { database: request.target, seed, file, signal: job.signal })
      const { settings: stored, generation = this.#sourceGeneration } = fetched
      const {
        decreed,
        report: { notes: remarks = [], ...report },
      } = seedSchema(this.#node, this.#context.principal, { ...this.#request, file, stored, generation })
      const done = withNotes({ phase: 'done', ...report, ...fetched.report }, remarks)
      result = done
      const intend = (notes: readonly string[]): Promise<void> => {
        result = withNotes(done, notes)
        return job.intend({ generation: coordinator.record(this.#name)?.decree.generation ?? 0, result })
      }
      const notes = await this.#install({ ...fetched, seed, file, decreed, fromNetwork }, job, intend)
      return withNotes(done, notes)
    } catch (error) {
      const isUndecided = toDbClusterError(error).code === 'OUTCOME_UNKNOWN'
      if (!isUndecided && (await awaitDecision(coordinator, subject, job.stopping))) return result
      throw error
    } finally {
      await Promise.all([this.#fence?.lift(), rm(file, { force: true })])
    }
  }

  /**
   * Asks the network to create the database from the fetched file. Then runs the follow-up steps.
   * @param intend a function that saves messages about the remaining follow-up steps. The user gets them if the job is interrupted
   * @returns messages for the user about follow-up steps that failed
   */
  async #install(
    fetched: Fetched &
      Pick<SeedSchema, 'decreed'> &
      Pick<FollowUp, 'fromNetwork'> & { readonly seed: string; readonly file: string },
    job: JobContext,
    intend: (notes: readonly string[]) => Promise<void>,
  ): Promise<readonly string[]> {
    const { backups, replicas } = this.#node
    const [{ seed, file, fromNetwork, computedIndexes: indexes = [] }, { signal }] = [fetched, job]
    const [usedBytes, bytes] = await Promise.all([usedBytesOf(file), replicas.seeds.bytes(seed)])
    await this.#checkUnreserved()
    const ahead = await this.#jobsAhead(job.id)
    // Plan again, because the file's size and settings were unknown when the job started.
    const { replaces, foreignKeys, settings } = await this.#planFile({ ...fetched, usedBytes }, ahead, signal)
    const { first, later } = splitSettings({ ...settings, ...this.#copyOfSetting() })
    const request: CallerRequest<'seed'> = {
      kind: 'seed',
      name: this.#name,
      seed,
      bytes,
      ...this.#ancestors(fetched),
      ...fetched.decreed,
      ...(await nextBranchPoints(this.#node, { app: this.#context.principal.app, ...this.#request }, fetched)),
      ...(foreignKeys !== undefined && { foreignKeys }),
      ...(Object.keys(first).length > 0 && { settings: first }),
      ...(this.#request.signUp && { signUp: this.#request.signUp }),
      ...(fetched.isChecked && { isChecked: true }),
      ...(await prepareLife(this.#node, this.#context.principal, { ...this.#request, fetched })),
      ...(this.#request.wake === false && settings.hibernation_timeout !== 0 && { wake: false }),
    }
    signal.throwIfAborted()
    job.report(() => {
      const progress = replicas.seeds.progress(seed)
      return { phase: 'replicating', bytes: fetched.report.bytes, ...(progress !== undefined && { progress }) }
    })
    const database = this.#request.target
    const followUp = planFollowUp(this.#node, this.#context, { database, indexes, settings: later, fromNetwork })
    await intend(followUp.leftUndone)
    const make = async (onBegun?: () => void): Promise<readonly string[]> => {
      const seen = { request: this.#request, seenGeneration: this.#seenGeneration }
      if (replaces === 'empty') await seedIfEmpty(this.#node, this.#context, { seen, request, signal })
      else
        await (this.#fence?.replace(request, signal) ??
          seedDatabase(this.#node, { ...request, replacesUpTo: 0 }, signal))
      onBegun?.()
      return followUp.run()
    }
    // Create the database. If the history is enabled, also store the file as the first backup, on which later writes can be replayed.
    return backups?.withFirstImage({ database: this.#name, seed, file }, make) ?? make()
  }

  /** Returns the `COPY_OF` setting if the new database is a copy of another one. An erasure uses this setting to list a database's copies. */
  #copyOfSetting(): SettingValues {
    const { source, target } = this.#request
    const isCopy = source !== undefined && source !== target
    return isCopy ? { [COPY_OF]: source } : {}
  }

  #ancestors({ generation = this.#sourceGeneration }: Fetched): Pick<Decree, 'ancestors'> {
    const { kind, source, target } = this.#request
    if (kind === 'create' || source === undefined) return {}
    return { ancestors: nextAncestors((database) => this.#recordOf(database), { source, generation, target }) }
  }

  #recordOf(database: string): DatabaseRecord | undefined {
    return this.#node.coordinator.record(internalName(this.#context.principal.app, database))
  }

  /** Throws if the target database is waiting to be restored from a backup. The restore itself (`source === target`) is allowed. */
  async #checkUnreserved(): Promise<void> {
    const { source, target } = this.#request
    if (source !== target) await checkUnreserved(this.#node, this.#context, target)
  }

  /** Checks that the install is allowed, and returns its plan. @param jobs the jobs that count against the app's quota of databases */
  #plan(known: Partial<Situation> = {}, jobs: readonly JobInfo[] = this.#node.jobs.running()): InstallPlan {
    const { coordinator, maxSizeBytes, nowMs } = this.#node
    checkLife(this.#context.principal, (name) => coordinator.record(name))
    return planInstall({
      request: this.#request,
      caller: this.#context.principal,
      source: {},
      target: coordinator.database(this.#name),
      seenGeneration: this.#seenGeneration,
      quota: quotaOf(this.#node, this.#name, jobs),
      maxSizeBytes,
      nowMs: nowMs(),
      ...known,
    })
  }

  /** Plans the install of the fetched file. */
  async #planFile(
    source: Fetched & { readonly file: string; readonly usedBytes: number },
    jobs: readonly JobInfo[],
    signal: AbortSignal,
  ): Promise<InstallPlan> {
    try {
      return this.#plan({ source }, jobs)
    } catch (error) {
      if (toDbClusterError(error).code !== 'DATABASE_FULL') throw error
      // The file seems too large, but its stored idempotency keys do not count toward the size limit. Subtract them, and try again.
      const { hiddenBytes = 0 } = await this.#node.copies.countCopy(source.file, { signal, withHidden: true })
      return this.#plan({ source: { ...source, usedBytes: source.usedBytes - hiddenBytes } }, jobs)
    }
  }

  /** Lists the jobs that get to use the app's database quota before job `id` does: older jobs, and jobs that are already replicating. */
  async #jobsAhead(id: string): Promise<readonly JobInfo[]> {
    const { coordinator } = this.#node
    const { limit, used } = quotaOf(this.#node, this.#name, [])
    const ample = INSTALLS_PER_NODE * (coordinator.roster?.members.length ?? 1)
    const isTight = limit > 0 && limit - used < ample && coordinator.database(this.#name) === undefined
    if (!isTight) return []
    const jobs = await runningJobsOfApp(this.#node, this.#context)
    const rankOf = (one?: JobInfo): string => `${one?.started_at} ${one?.job}`
    const own = rankOf(jobs.find(({ job }) => job === id))
    return jobs.filter((other) => other.status.phase === 'replicating' || rankOf(other) < own)
  }
}

const withNotes = (result: Stage, more: readonly string[]): Stage =>
  more.length === 0 ? result : { ...result, notes: [...(result.notes ?? []), ...more] }
