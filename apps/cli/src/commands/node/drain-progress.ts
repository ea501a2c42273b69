import { DbClusterError, type NetworkStatus, type NodeStatus, type RepairProgress } from '@dbcluster/protocol'
import { labelsFrom } from '../../connection/find-node.js'
import { describeRepairs } from '../../terminal/describe-nodes.js'

/** How often to report that a drain makes no progress. The report names the remaining replicas and gives advice. */
const TELL_MS = 60_000
/** The command stops waiting if no replica has moved for this long. Even a large database is copied in less time. */
const GIVE_UP_MS = 15 * 60_000
/** How many databases to name in one line. */
const NAMES = 5

/** Compares successive states of the network during a drain, and reports the progress. */
export class DrainProgress {
  readonly #peerId: string
  #left: number
  #movedMs: number
  #toldMs: number
  #wasDraining = false

  /** Starts tracking the drain of a node. `about.databases` is the node's current replica count, and `about.nowMs` is the monotonic time. */
  constructor(peerId: string, about: { readonly databases: number; readonly nowMs: number }) {
    this.#peerId = peerId
    this.#left = about.databases
    this.#movedMs = about.nowMs
    this.#toldMs = about.nowMs
  }

  /** Whether the node has no replicas left. */
  get isEmpty(): boolean {
    return this.#left === 0
  }

  /**
   * Updates the progress from the current status of the nodes, and returns the lines to print for the operator.
   * @throws DbClusterError `CONFLICT` when an operator undid the drain, `NODE_NOT_FOUND` when the node was forgotten, `TIMEOUT` when nothing moved for 15 minutes
   */
  look(nodes: readonly NodeStatus[], nowMs: number, repairs?: RepairProgress): readonly string[] {
    const queue = repairs === undefined ? [] : [`  ${describeRepairs(repairs)}`]
    const node = nodes.find((one) => one.peer_id === this.#peerId)
    if (node === undefined) throw forgotten(this.#peerId)
    if (node.draining === true) this.#wasDraining = true
    else if (this.#wasDraining) throw undone(node, nodes)
    const left = node.databases
    if (left !== this.#left) {
      this.#left = left
      this.#movedMs = nowMs
      this.#toldMs = nowMs
      return [`${replicas(left)} left${namesOf(node)}`, ...(left === 0 ? [] : queue)]
    }
    if (left === 0) return []
    const stillMs = nowMs - this.#movedMs
    if (stillMs >= GIVE_UP_MS) throw stuck(this.#peerId, left, nodes)
    if (nowMs - this.#toldMs < TELL_MS) return []
    this.#toldMs = nowMs
    const minutes = Math.round(stillMs / 60_000)
    return [
      `${replicas(left)} left for ${minutes} min now${namesOf(node)}`,
      ...queue,
      `  ${adviceFor(this.#peerId, nodes)}`,
    ]
  }
}

/**
 * Describes the data that remains in the quarantine folder of a drained node, after all its replicas have moved.
 * @returns undefined while the node still has files to delete from that folder
 * @throws DbClusterError `CONFLICT` when an operator undid the drain, `NODE_NOT_FOUND` when the node was forgotten, `TIMEOUT` after 15 minutes
 */
export const quarantineOf = ({ nodes }: NetworkStatus, peerId: string, waitedMs: number): string | undefined => {
  const node = nodes.find((one) => one.peer_id === peerId)
  if (node === undefined) throw forgotten(peerId)
  const { waiting, kept = [] } = node.quarantine ?? {}
  if (waiting === 0 && kept.length === 0) return 'It is empty.'
  if (waiting === 0)
    return `It has no replicas. Its data_dir/quarantine may have the only copy of rows of ${kept.join(', ')}: save what you need.`
  // If the node is no longer draining, an operator undid the drain. Wait `TELL_MS` before reporting that, because the status may be stale.
  if (node.draining !== true && waitedMs >= TELL_MS) throw undone(node, nodes)
  if (waitedMs < GIVE_UP_MS) return undefined
  throw new DbClusterError(
    'TIMEOUT',
    `${labelsFrom(nodes)(peerId)} has no replicas, but has not emptied its quarantine`,
    {
      hint: 'see that it is up, and that `dbcluster db list --unhealthy` shows no database. The drain itself goes on: run the command again to watch it',
    },
  )
}

/** Formats a number of replicas: `1 replica`, `2 replicas`. */
export const replicas = (count: number): string => (count === 1 ? '1 replica' : `${count} replicas`)

const namesOf = (node: NodeStatus | undefined): string => {
  const names = node?.leaving ?? []
  if (names.length === 0) return ''
  const more = (node?.databases ?? 0) - Math.min(NAMES, names.length)
  return `: ${names.slice(0, NAMES).join(', ')}${more > 0 ? ` and ${more} more` : ''}`
}

/** Uses the status of the nodes to explain why the drain makes no progress, and what an operator can do. */
const adviceFor = (peerId: string, nodes: readonly NodeStatus[]): string => {
  const own = nodes.find((node) => node.peer_id === peerId)
  if (own === undefined || own.health !== 'healthy')
    return `${labelsFrom(nodes)(peerId)} does not answer: look at that node first`
  const others = nodes.filter((node) => node !== own)
  const refusals = others.flatMap((node) => {
    const why = refusalOf(node)
    return why === undefined ? [] : [`${labelsFrom(nodes)(node.peer_id)} ${why}`]
  })
  const those = refusals.length === 0 ? '' : ` (${refusals.join(', ')})`
  if (refusals.length === others.length)
    return `No other node takes replicas${those}: add a node, or make room with database.max_databases`
  return `A replica goes only to a node that has none of the same database${those}: add a node, or lower the number of replicas with \`dbcluster db set-replication\`. The node of the database's leader logs "A failed node is not replaced" with the reason`
}

const refusalOf = ({ health, draining, databases, max_databases, disk_low }: NodeStatus): string | undefined => {
  if (health !== 'healthy') return `is ${health}`
  if (draining === true) return 'is being drained too'
  if (disk_low === true) return 'has a nearly full disk'
  return databases >= max_databases ? `is full with ${databases}/${max_databases}` : undefined
}

const forgotten = (peerId: string): DbClusterError =>
  new DbClusterError('NODE_NOT_FOUND', `${peerId} was forgotten before its drain had ended`, {
    hint: 'the other nodes replace its replicas. Its disk may still have rows, also the only copy of a deleted database',
  })

const undone = (node: NodeStatus, nodes: readonly NodeStatus[]): DbClusterError =>
  new DbClusterError(
    'CONFLICT',
    `${labelsFrom(nodes)(node.peer_id)} takes replicas again, and has ${node.databases}: an operator undid its drain`,
    { hint: 'drain it again to empty it' },
  )

const stuck = (peerId: string, left: number, nodes: readonly NodeStatus[]): DbClusterError =>
  new DbClusterError(
    'TIMEOUT',
    `nothing was moved off ${labelsFrom(nodes)(peerId)} for ${GIVE_UP_MS / 60_000} minutes; ${left} stay`,
    {
      hint: `${adviceFor(peerId, nodes)}. The drain itself goes on: run the command again to watch it, or end it with --undo`,
    },
  )
