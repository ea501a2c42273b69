import { DbClusterError } from '@dbcluster/protocol'
import type { RqliteBinary } from '../binary/describe-rqlited.js'
import { hostAndPort } from '../internals/raft-peer.js'
import type { ReplicaSpec, ReplicaStart } from './replica-spec.js'
import { securityArguments } from './security-arguments.js'
import { type ReplicaTiming, timingOf } from './timing.js'

/**
 * The only environment that rqlited gets: it reads none of ours, and SQLite's local time is the same everywhere.
 * A write passes several goroutines in turn. With more processors, Go would wake another thread for each step.
 */
export const RQLITED_ENVIRONMENT: Readonly<Record<string, string>> = { TZ: 'UTC', GOMAXPROCS: '1' }

/**
 * The command line of one replica (https://rqlite.io/docs/guides/config/). HTTP is bound to loopback only, whatever the
 * Raft host. What acts per replica and not through the Raft log is off: automatic optimize and vacuum.
 * @throws DbClusterError `INVALID_REQUEST` for a spec that rqlited would misread
 */
export const replicaArguments = (binary: RqliteBinary, spec: ReplicaSpec, dataDirectory: string): readonly string[] => {
  const timing = checkTiming(timingOf(spec.timing))
  const { capabilities } = binary
  checkText('raftId', spec.raftId)
  checkText('raftHost', spec.raftHost)
  const { raftHost, raftListenHost = raftHost, raftPort } = spec
  return [
    ...['-node-id', spec.raftId],
    ...['-http-addr', `127.0.0.1:${spec.httpPort}`],
    ...['-raft-addr', hostAndPort(raftListenHost, raftPort)],
    ...(raftListenHost === raftHost ? [] : ['-raft-adv-addr', hostAndPort(raftHost, raftPort)]),
    ...[capabilities.heartbeatFlag, `${timing.heartbeatMs}ms`],
    ...['-raft-election-timeout', `${timing.electionMs}ms`],
    ...['-raft-leader-lease-timeout', `${timing.leaderLeaseMs}ms`],
    ...(capabilities.hasAutoOptimize ? ['-auto-optimize-int', '0'] : []),
    ...(capabilities.failedSnapshotLeavesHole ? NO_SNAPSHOTS : []),
    ...(capabilities.hasShutdownStepdown ? [`-raft-shutdown-stepdown=${spec.shutdownStepdown ?? true}`] : []),
    `-fk=${spec.foreignKeys}`,
    ...securityArguments(spec),
    ...joinArguments(spec.start, timing),
    dataDirectory,
  ]
}

/** rqlited takes no snapshot by itself, and does not wake up to check whether one is due. */
const NO_SNAPSHOTS = ['-raft-snap', String(2 ** 53), '-raft-snap-wal-size', '0', '-raft-snap-int', '24h']

/** Nothing listens there: what joins through it stays up, is a member of nothing, and does not bootstrap. */
const NOBODY = '127.0.0.1:1'
/** The leader's node lets a newcomer join, or ends it, long before that. */
const WARM_ATTEMPTS = 1_000_000
const WARM_INTERVAL_MS = 1_000

/** A failed join ends rqlited, so attempts x interval cover the limit. */
const joinArguments = (start: ReplicaStart, timing: ReplicaTiming): readonly string[] => {
  if (start.kind === 'warm') {
    return ['-join', NOBODY, '-join-attempts', String(WARM_ATTEMPTS), '-join-interval', `${WARM_INTERVAL_MS}ms`]
  }
  if (start.kind !== 'join' && start.kind !== 'rejoin') return []
  if (start.addresses.length === 0) throw new DbClusterError('INVALID_REQUEST', 'a join needs at least one address')
  for (const address of start.addresses) checkText('join address', address)
  return [
    ...['-join', start.addresses.join(',')],
    ...['-join-attempts', String(Math.ceil(timing.joinLimitMs / timing.joinIntervalMs))],
    ...['-join-interval', `${timing.joinIntervalMs}ms`],
  ]
}

const checkText = (what: string, text: string): void => {
  if (text !== '' && !/[\s,\0]/.test(text) && !text.startsWith('-')) return
  throw new DbClusterError('INVALID_REQUEST', `${what} ${JSON.stringify(text.slice(0, 80))} cannot be an argument`, {
    hint: 'no spaces, commas or leading "-"',
  })
}

/** hashicorp/raft refuses other orders when it starts; said here, the message names our own settings. */
const checkTiming = (timing: ReplicaTiming): ReplicaTiming => {
  const { heartbeatMs, electionMs, leaderLeaseMs, joinIntervalMs, joinLimitMs } = timing
  const whole = [heartbeatMs, electionMs, leaderLeaseMs, joinIntervalMs, joinLimitMs].every(
    (ms) => Number.isInteger(ms) && ms >= 5,
  )
  if (whole && electionMs >= heartbeatMs && leaderLeaseMs <= heartbeatMs) return timing
  throw new DbClusterError('INVALID_REQUEST', `Raft timing ${JSON.stringify(timing)} cannot work`, {
    hint: 'whole milliseconds of at least 5, electionMs >= heartbeatMs >= leaderLeaseMs',
  })
}
