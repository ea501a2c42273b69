import { DbClusterError, LEVEL } from '@dbcluster/protocol'
import type { LeaseMemory } from '@dbcluster/replica'
import type { NodeComponents } from './components.js'
import { nodeLeases } from './node-leases.js'

type WithOptional<T, K extends keyof T> = Omit<T, K> & { readonly [P in K]?: T[P] | undefined }

/** The components that the first release did not have. */
type Added =
  | 'inviter'
  | 'jobsDirectory'
  | 'keepsHistory'
  | 'logs'
  | 'maxSizeBytes'
  | 'monitor'
  | 'remains'
  | 'reservationsFile'
  | 'sqliteVersion'
  | 'usage'

interface GivenCoordinator
  extends WithOptional<
    Omit<NodeComponents['coordinator'], 'upgradeWait' | 'hasCaughtUp' | 'certainStop' | 'voteOnSleep'>,
    'level' | 'requireLevel' | 'countDatabases' | 'records'
  > {}

interface GivenReader
  extends WithOptional<
    Omit<NodeComponents['reader'], 'readNow' | 'isDamaged'>,
    'readTogether' | 'applicationId' | 'hiddenRows' | 'views'
  > {}

/** Everything that the query path works with. README.md says what a node lacks without each optional component. */
export interface QueryComponents
  extends WithOptional<
    Omit<
      NodeComponents,
      | 'coordinator'
      | 'reader'
      | 'createLeases'
      | 'countTraffic'
      | 'isMachineBusy'
      | 'sync'
      | 'time'
      | 'rawForms'
      | 'hibernationTimeoutMs'
    >,
    Added | 'backups'
  > {
  readonly coordinator: GivenCoordinator
  readonly reader: GivenReader
  /** From `openLeaseMemory`. Give it to all nodes of a network, or to none. */
  readonly leaseMemory?: LeaseMemory
  /** @internal */
  readonly countTraffic?: NodeComponents['countTraffic']
  /** @internal */
  readonly isMachineBusy?: NodeComponents['isMachineBusy']
  /** @internal */
  readonly sync?: NodeComponents['sync']
  /** @internal */
  readonly time?: NodeComponents['time']
  /** @internal */
  readonly rawForms?: NodeComponents['rawForms']
  /** @internal */
  readonly hibernationTimeoutMs?: NodeComponents['hibernationTimeoutMs']
}

/** Supplies defaults for the components that applications written for earlier releases omit. All other code can rely on complete components. */
export const withDefaults = (given: QueryComponents): NodeComponents => ({
  backups: undefined,
  hibernationTimeoutMs: undefined,
  jobsDirectory: undefined,
  logs: undefined,
  rawForms: undefined,
  remains: undefined,
  reservationsFile: undefined,
  sqliteVersion: undefined,
  ...given,
  createLeases: nodeLeases(given.network, given.leaseMemory, given.countTraffic ?? ignore),
  countTraffic: given.countTraffic ?? ignore,
  isMachineBusy: given.isMachineBusy ?? (() => false),
  sync: given.sync ?? { maxBytes: 0, retentionMs: 0, count: ignore },
  time: given.time ?? { nowMs: () => given.nowMs(), reachedMs: () => given.nowMs() },
  keepsHistory: given.keepsHistory ?? false,
  maxSizeBytes: given.maxSizeBytes ?? 0,
  inviter: given.inviter ?? { invite: refuse('makes no invitations') },
  monitor: given.monitor ?? NO_MONITOR,
  usage: given.usage ?? { count: ignore, countRequest: ignore },
  coordinator: completed<NodeComponents['coordinator']>(given.coordinator, {
    level: LEVEL,
    hasCaughtUp: true,
    requireLevel: ignore,
    countDatabases: (app) => given.coordinator.databases(`${app}_`).length,
    records: () => [],
    certainStop: () => undefined,
    voteOnSleep: () => undefined,
  }),
  reader: completed<NodeComponents['reader']>(given.reader, {
    readNow: () => 'statement',
    readTogether: async () => undefined,
    isDamaged: () => false,
    applicationId: refuse('cannot read the version of the data'),
    hiddenRows: () => [],
  }),
})

const ignore = (): void => undefined

const refuse = (why: string) => (): never => {
  throw new DbClusterError('INVALID_REQUEST', `this node ${why}`)
}

const NO_MONITOR = new Proxy({} as NodeComponents['monitor'], {
  get: (_, op) => refuse(`has no monitor for ${String(op)}`),
})

/** Adds the members that an object lacks. A copy would not do, because the object may have getters and private fields. */
const completed = <T extends object>(given: object, defaults: Partial<T>): T => {
  if (Object.keys(defaults).every((key) => Reflect.get(given, key) !== undefined)) return given as T
  const get = (_: T, key: PropertyKey): unknown => {
    const member: unknown = Reflect.get(given, key) ?? Reflect.get(defaults, key)
    return typeof member === 'function' ? member.bind(given) : member
  }
  return new Proxy({} as T, { get })
}
