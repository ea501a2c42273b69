import { backoffMs } from '@dbcluster/base/portable'
import { wantedReplicas } from '@dbcluster/metadata'
import type { DatabaseRecord } from '@dbcluster/protocol'
import type { ReconcileContext } from '../../replica/reconcile-context.js'
import type { Replica } from '../../replica/replica.js'
import { wake } from '../../replica/waking.js'
import { majorsOf, type NetworkView, nodesUp, standingsOf } from './repair-facts.js'
import { planRepair, type RepairMove, type VoterStanding } from './repair-plan.js'
import { candidates } from './replacing.js'

/** Interval between checks whether a sleeping database needs a repair. */
const POLL_MS = 5_000
/** How long a database stays awake for a repair that does not begin. */
const KEPT_AWAKE_MS = 20_000
/** Pauses between wakes that change nothing. */
const PAUSES_MS = { firstMs: 120_000, maxMs: 3_600_000 } as const

/** Why a database should not fall asleep now; undefined when it may. */
export const staysAwakeFor = (view: NetworkView, { saved, watch, repairWake }: Replica): string | undefined => {
  const { context } = view
  const record = context.usable(saved.name)
  const isKept = repairWake !== undefined && context.nowMs < repairWake.atMs + KEPT_AWAKE_MS
  const isWaiting = isKept && record !== undefined && nextMove(standingsOf(view, record), record) !== 'nothing'
  return watch.repair !== undefined || isWaiting ? 'it is being repaired' : undefined
}

/**
 * Wakes a sleeping database that lost a replica, or has one on a node that is being emptied. Then it is repaired as those in use are, and
 * falls asleep again by itself. The lowest live node that holds one acts: for one database at a time, and after those in use.
 */
export const wakeForRepair = (pass: ReconcileContext): boolean => {
  const { replica, context, record, nowMs } = pass
  if (replica.phase !== 'asleep' || record === undefined || !pass.isDue(replica.checkAtMs)) return false
  pass.become({ checkAtMs: nowMs + POLL_MS })
  const voters = standingsOf(pass.hosting, record)
  const situation = [context.roster?.epoch, ...voters.map(({ raftId }) => raftId).sort()].join()
  const before = replica.repairWake?.situation === situation ? replica.repairWake : undefined
  if (nowMs < (before?.againMs ?? 0) || !isForUs(pass.hosting, record, voters)) return true
  if (pass.hosting.replicas.awake().some((other) => staysAwakeFor(pass.hosting, other) !== undefined)) return true
  const times = before?.times ?? 0
  const pauseMs = backoffMs(times, PAUSES_MS)
  pass.log('info', 'Waking a database to repair it', { earlier_tries: times, retry_in_ms: pauseMs })
  pass.become({ repairWake: { atMs: nowMs, againMs: nowMs + pauseMs, times: times + 1, situation } })
  wake(pass)
  return true
}

/** Whether this node is to wake the database now: it is the lowest live one that holds a replica, and another can take one in. */
const isForUs = ({ context }: NetworkView, record: DatabaseRecord, voters: readonly VoterStanding[]): boolean => {
  const up = nodesUp(voters)
  const move = nextMove(voters, record)
  if (move === 'nothing' || up[0] !== context.self.peerId || up.length <= voters.length / 2) return false
  // The newcomer joined before the database fell asleep: only the old replica is left to remove.
  if (move !== 'seek') return true
  const majors = majorsOf(context, voters)
  return candidates(context, voters).some((peerId) => {
    const info = context.table.node(peerId)?.info.value
    // A lost replica of this very name makes room for the one that takes its place.
    const isHere = voters.some((voter) => voter.peerId === peerId)
    const hasRoom = info === undefined || isHere || info.databases < info.maxDatabases
    return hasRoom && majors.every((major) => major === (info?.rqliteMajor ?? majors[0]))
  })
}

/** What its repair would begin with. */
const nextMove = (voters: readonly VoterStanding[], record: DatabaseRecord): RepairMove['kind'] =>
  planRepair({ voters, wanted: wantedReplicas(record), ownRaftId: '', newcomerReady: false }).kind
