import { backoffMs } from '@dbcluster/base/portable'
import { wantedReplicas } from '@dbcluster/metadata'
import type { DatabaseRecord } from '@dbcluster/protocol'
import type { CoreContext } from '../../context.js'
import type { Replica } from '../../replica/replica.js'
import type { Turn } from '../../replica/turn.js'
import { wake } from '../../replica/waking.js'
import { majorsOf, nodesUp, standingsOf } from './repair-facts.js'
import { planRepair, type RepairMove, type VoterStanding } from './repair-plan.js'
import { candidates } from './replacing.js'

/** How often this node looks whether a sleeping database needs a repair. */
const LOOK_MS = 5_000
/** How long it may take until its repair has begun; it is looked at every `repairLookMs`. One that can't be repaired sleeps then. */
const KEPT_AWAKE_MS = 20_000
/** Pauses between wakes that change nothing. */
const PAUSES_MS = { firstMs: 120_000, maxMs: 3_600_000 } as const

/** A sleeping database was woken for its repair. */
export interface RepairWake {
  readonly atMs: number
  /** When it is woken again, if that changed nothing. */
  readonly againMs: number
  /** Times that it was woken in the same situation. */
  readonly times: number
  /** Its replicas, and the nodes of the network. When they change, a repair may succeed at once. */
  readonly situation: string
}

/** Why a database should not fall asleep now; undefined when it may. */
export const staysAwakeFor = (context: CoreContext, { saved, watch, repairWake }: Replica): string | undefined => {
  const record = context.usable(saved.name)
  const isKept = repairWake !== undefined && context.nowMs < repairWake.atMs + KEPT_AWAKE_MS
  const isWaiting = isKept && record !== undefined && nextMove(standingsOf(context, record), record) !== 'nothing'
  return watch.repair !== undefined || isWaiting ? 'it is being repaired' : undefined
}

/**
 * Wakes a sleeping database that lost a replica, or has one on a node that is being emptied. Then it is repaired as those in use are, and
 * falls asleep again by itself. The lowest live node that holds one acts: for one database at a time, and after those in use.
 */
export const wakeForRepair = (turn: Turn): boolean => {
  const { replica, context, record, nowMs } = turn
  if (replica.phase !== 'asleep' || record === undefined || !turn.isDue(replica.checkAtMs)) return false
  turn.become({ checkAtMs: nowMs + LOOK_MS })
  const voters = standingsOf(context, record)
  const situation = [context.roster?.epoch, ...voters.map(({ raftId }) => raftId).sort()].join()
  const before = replica.repairWake?.situation === situation ? replica.repairWake : undefined
  if (nowMs < (before?.againMs ?? 0) || !isForUs(context, record, voters)) return true
  if (context.parts.replicas.all().some((other) => staysAwakeFor(context, other) !== undefined)) return true
  const times = before?.times ?? 0
  const pauseMs = backoffMs(times, PAUSES_MS)
  turn.log('info', 'Waking a database to repair it', { earlier_tries: times, retry_in_ms: pauseMs })
  turn.become({ repairWake: { atMs: nowMs, againMs: nowMs + pauseMs, times: times + 1, situation } })
  wake(turn)
  return true
}

/** Whether this node is to wake the database now: it is the lowest live one that holds a replica, and another can take one in. */
const isForUs = (context: CoreContext, record: DatabaseRecord, voters: readonly VoterStanding[]): boolean => {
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
