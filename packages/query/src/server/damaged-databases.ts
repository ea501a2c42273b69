import { Deadline, LruMap } from '@dbcluster/base'
import { type DatabaseRecord, DbClusterError, internalName, isDbClusterError, lifeOf } from '@dbcluster/protocol'
import { damageError, type RequestContext } from '@dbcluster/replica'
import type { QueryComponents } from './components.js'

/** The request has failed already, so it waits only this long for the store. */
const LOOKUP_WITHIN_MS = 2_000
/** An application may send many requests to a damaged database. They share one look into the store for this long. */
const REMEMBER_MS = 10_000
const REMEMBERED_MAX = 1_000
/** So many of the newest backups are tried. */
const CANDIDATES_MAX = 8

type Components = Pick<QueryComponents, 'backups' | 'coordinator'>

interface Advice {
  readonly hint: string
  /** RFC 3339. Null: there is no sound backup. */
  readonly backup: string | null
}

/** Fails the requests that wait for a wake, once that wake has found damage that keeps it from ever ending. */
export const refuseDamagedWakes = ({ gates, coordinator }: Pick<QueryComponents, 'gates' | 'coordinator'>): void =>
  void gates.onHeld((name) => {
    const damaged = damageError(coordinator.database(name))
    if (damaged !== undefined) gates.refuse(name, damaged)
  })

/** Names the newest sound backup in the error for a database that has no sound replica left. */
export class BackupAdvice {
  readonly #components: Components
  /** By cluster id. */
  readonly #recent = new LruMap<{ readonly atMs: number; readonly advice: Promise<Advice | undefined> }>(REMEMBERED_MAX)

  constructor(components: Components) {
    this.#components = components
  }

  /** @returns any other error unchanged, and this one too if the store does not answer */
  async addTo(thrown: unknown, { principal, request, hops }: Partial<RequestContext>): Promise<unknown> {
    if (!isDbClusterError(thrown) || thrown.code !== 'DATABASE_DAMAGED' || hops !== 0) return thrown
    const { message, details } = thrown
    const operation = request?.operation
    if (principal === undefined || operation === undefined || !('database' in operation)) return thrown
    const record = this.#components.coordinator.database(internalName(principal.app, operation.database))
    const isHopeless = Array.isArray(details?.sound_nodes) && details.sound_nodes.length === 0
    const advice = record && isHopeless ? await this.#adviceFor(record) : undefined
    if (advice === undefined) return thrown
    return new DbClusterError('DATABASE_DAMAGED', message, {
      hint: `nothing was applied. ${advice.hint}`,
      details: { ...details, backup: advice.backup },
    })
  }

  #adviceFor(record: DatabaseRecord): Promise<Advice | undefined> {
    const known = this.#recent.get(record.decree.clusterId)
    if (known !== undefined && performance.now() - known.atMs < REMEMBER_MS) return known.advice
    const deadline = new Deadline(LOOKUP_WITHIN_MS)
    const advice = deadline
      .wait(this.#lookUp(record, deadline.signal))
      .catch(() => undefined)
      .finally(() => deadline.end())
    this.#recent.set(record.decree.clusterId, { atMs: performance.now(), advice })
    return advice
  }

  async #lookUp(record: DatabaseRecord, signal: AbortSignal): Promise<Advice | undefined> {
    const { backups, coordinator } = this.#components
    const { name } = record
    // An earlier database of this name may have been another customer's.
    const own = ((await backups?.list(name, signal)) ?? []).filter(
      ({ network, generation }) => network === coordinator.roster?.networkId && generation >= lifeOf(record),
    )
    const candidates = own.slice(-CANDIDATES_MAX)
    const damaged = await backups?.catalog().damagedAmong(candidates, signal)
    const sound = candidates.findLast((backup) => damaged?.has(backup) !== true)
    if (sound === undefined) {
      const hint = `There is no sound backup. The damaged files stay in the data directories of its nodes, in the folder ${name}`
      return own.length > candidates.length ? undefined : { hint, backup: null }
    }
    const backup = new Date(sound.takenAtMs).toISOString()
    // Without a time, a restore takes the newest backup, and adds the later writes of the history.
    const at = sound === own.at(-1) ? '' : ` --at ${backup}`
    const hint = `The newest sound backup is of ${backup}. Restore it with "dbcluster db restore ${name}${at} --replace"`
    return { hint, backup }
  }
}
