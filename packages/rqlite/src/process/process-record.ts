import type { ReplicaSpec } from '../arguments/replica-spec.js'
import { hostAndPort } from '../internals/raft-peer.js'
import { type ReplicaFiles, removeIfPresent } from '../internals/replica-files.js'
import { securityMark } from '../security/replica-security.js'
import { readMarkedFile, replaceMarkedFile, writeMarkedFile } from './marked-files.js'
import type { ProcessIdentity } from './process-host.js'

/** `process.json`: which rqlited was started here and as what. Until the process exists, the file is missing or names none. */
export interface ProcessRecord {
  readonly process: ProcessIdentity | null
  readonly clusterId: string
  readonly recovery: number
  readonly raftId: string
  readonly httpPort: number
  readonly raftAddress: string
  readonly foreignKeys: boolean
  readonly startKind: string
  /** Under which keys it runs. */
  readonly security: string
  readonly args: readonly string[]
}

export const processRecord = (
  spec: ReplicaSpec,
  args: readonly string[],
  identity: ProcessIdentity | null,
): ProcessRecord => ({
  process: identity === null ? null : { pid: identity.pid, startTime: identity.startTime },
  clusterId: spec.clusterId,
  recovery: spec.recovery ?? 0,
  raftId: spec.raftId,
  httpPort: spec.httpPort,
  raftAddress: hostAndPort(spec.raftHost, spec.raftPort),
  foreignKeys: spec.foreignKeys,
  startKind: spec.start.kind,
  security: securityMark(spec.security, spec.clusterId),
  args,
})

/** How the first start of a replica was tried has to outlive a loss of power. Of a member only the process counts, which does not. */
export const writeProcessRecord = async (files: ReplicaFiles, record: ProcessRecord): Promise<void> => {
  if (!OF_MEMBERS.has(record.startKind)) await writeMarkedFile(files.process, record)
  else if (record.process === null) await removeIfPresent(files.process)
  else await replaceMarkedFile(files.process, record)
}

/** Undefined when there is none, or what is there isn't one. */
export const readProcessRecord = async (files: ReplicaFiles): Promise<ProcessRecord | undefined> => {
  const value = await readMarkedFile(files.process)
  return value && isRecord(value) ? value : undefined
}

const isRecord = (value: object): value is ProcessRecord => {
  const { process, clusterId, raftId, startKind } = value as Partial<ProcessRecord>
  const identified =
    process === null || (typeof process?.pid === 'number' && process.pid > 1 && typeof process.startTime === 'string')
  return identified && typeof clusterId === 'string' && typeof raftId === 'string' && typeof startKind === 'string'
}

const OF_MEMBERS: ReadonlySet<string> = new Set<ReplicaSpec['start']['kind']>(['restart', 'rejoin', 'recover'])

/** Starts that a process of any other kind cannot stand in for. */
const DISTINCT_KINDS: ReadonlySet<string> = new Set<ReplicaSpec['start']['kind']>(['warm', 'rejoin', 'recover'])

/** Whether the recorded process is what this spec would start, so that no new process is needed. */
export const recordFits = (record: ProcessRecord, spec: ReplicaSpec): boolean =>
  fitsKind(record.startKind, spec.start.kind) &&
  record.clusterId === spec.clusterId &&
  record.recovery === (spec.recovery ?? 0) &&
  record.raftId === spec.raftId &&
  record.httpPort === spec.httpPort &&
  record.raftAddress === hostAndPort(spec.raftHost, spec.raftPort) &&
  record.foreignKeys === spec.foreignKeys &&
  record.security === securityMark(spec.security, spec.clusterId)

const fitsKind = (running: string, wanted: string): boolean =>
  running === wanted || (running !== 'warm' && !DISTINCT_KINDS.has(wanted))
