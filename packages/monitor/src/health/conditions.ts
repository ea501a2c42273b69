import { counted, listed, percent } from '../words.js'
import { BACKUP_STORE_WRONG, BACKUPS_LATE, HISTORY_HAS_GAP, HISTORY_LAGS } from './backup-conditions.js'
import { CLOCK_WRONG } from './clock-wrong.js'
import { type Condition, measured, ofEachNode } from './condition.js'
import {
  apartFromDamage,
  COMPARISON_FAILS,
  DAMAGE_FOUND,
  DATABASES_DAMAGED,
  REPLICAS_DIFFER,
  SCRUB_OVERDUE,
} from './damage-conditions.js'
import { DATABASES_SET_BACK, DISKS_SET_BACK, NODE_CLONED } from './disk-conditions.js'
import { NAME_UNRESOLVED } from './name-unresolved.js'
import { RESTORE_TEST_FAILED, RESTORE_TEST_LATE } from './restore-tests.js'
import { NETWORK_ALMOST_FULL, NETWORK_FULL } from './room-conditions.js'
import { countIn, type Member, namesIn, type Situation } from './situation.js'
import { WRITES_STUCK } from './stuck-writes.js'
import { WAKES_WAIT } from './wakes-wait.js'
import { MAJORITY_IN_ONE_ZONE } from './zone-majority.js'

const MINUTE_MS = 60_000
/** Longer than the restart of a node's process takes. */
const OUTAGE_AFTER_MS = 20_000
const DISK_FREE_MIN = 0.1
const FAILED_SHARE_MAX = 0.01

const down = ({ members }: Situation): readonly Member[] => members.filter(({ isUp }) => !isUp)
const isAnyDown = (situation: Situation): boolean => down(situation).length > 0

/** The only condition that a node evaluates while it is dormant or not admitted: it may know little of the network. */
export const NOT_ADMITTED: Condition = {
  name: 'DbclusterNodeNotAdmitted',
  severity: 'warning',
  threshold: 0,
  forMs: 5 * MINUTE_MS,
  appStep: 'Use another node, and tell the operator of the network.',
  find: ({ self, waiting, names, members }) => {
    if (waiting === undefined) return []
    const isListed = members.some(({ peerId }) => peerId === self)
    const headline = `${names.label(self)} ${isListed ? 'does not serve yet' : 'waits to be admitted to the network'}`
    const nextStep = `${waiting.advice.charAt(0).toUpperCase()}${waiting.advice.slice(1)}.`
    return [{ node: self, headline, summary: `${headline}: ${waiting.reason}.`, nextStep }]
  },
  ended: (node) => `${node} is admitted to the network.`,
}

/** A node cannot tell whether the others are down or it is cut off. So it reports this, and no single node as down. */
export const MAJORITY_LOST: Condition = {
  name: 'DbclusterMajorityLost',
  severity: 'critical',
  threshold: 0.5,
  forMs: MINUTE_MS,
  webhookAfterMs: 30_000,
  appStep: 'Use another node if there is one, and tell the operator of the network.',
  find: (situation) => {
    const { self, hasMajority, members, names } = situation
    if (hasMajority) return []
    const silent = down(situation)
    const headline = `${names.label(self)} cannot reach a majority of the ${members.length} nodes`
    return [
      {
        headline,
        summary: `${headline}: no answer from ${listed(silent.map(({ peerId }) => names.label(peerId)))}.`,
        nextStep:
          'Start those nodes, or repair the connection to them. Use `dbcluster network recover` only if their data is lost.',
      },
    ]
  },
  ended: () => 'A majority of the nodes is connected again.',
}

/** What to do about the missing holders of unavailable databases. An emptied node runs under the name of the holder that it has replaced. */
const stepToMajority = ({ members, names }: Situation, holders: readonly string[]): string => {
  const startable = holders.filter((holder) => members.some(({ peerId }) => peerId === holder))
  if (startable.length === 0 && holders.length > 0)
    return `The missing replicas were on ${listed(holders.map(names.label))}, which the network has removed. If that data is lost, run \`dbcluster db recover\`, or restore a backup where no replica is left.`
  const first =
    startable.length > 0
      ? `Start ${listed(startable.map(names.label))}`
      : 'Run `dbcluster db list --unhealthy`, and read the logs of their nodes'
  return `${first}. Use \`dbcluster db recover\` only if the data of the missing replicas is lost.`
}

const DATABASES_UNAVAILABLE: Condition = {
  name: 'DbclusterDatabasesUnavailable',
  severity: 'critical',
  threshold: 0,
  forMs: MINUTE_MS,
  webhookAfterMs: OUTAGE_AFTER_MS,
  appStep: 'Tell the operator of the network. Writes work again when a majority of the replicas is back.',
  find: (situation) => {
    const found = apartFromDamage(situation).filter(({ health }) => health === 'unavailable')
    if (found.length === 0) return []
    const holders = [...new Set(found.flatMap(({ downOn }) => downOn))]
    const all = namesIn(found)
    const lost = counted(
      all.length,
      'database has lost the majority of its',
      'databases have lost the majority of their',
    )
    return [
      { databases: all, summary: `${lost} replicas: ${listed(all)}.`, nextStep: stepToMajority(situation, holders) },
    ]
  },
  ended: () => 'All databases have a majority of their replicas again.',
}

const NODE_DOWN: Condition = {
  name: 'DbclusterNodeDown',
  severity: 'warning',
  threshold: 0,
  forMs: 2 * MINUTE_MS,
  webhookAfterMs: OUTAGE_AFTER_MS,
  appStep: 'Tell the operator of the network if this lasts. dbcluster replaces the replicas if another node has room.',
  find: (situation) =>
    (situation.hasMajority ? down(situation) : []).map(({ peerId, wasStopped }) => {
      const { databases, names } = situation
      const headline = `${names.label(peerId)} ${wasStopped ? 'is stopped' : 'is down'}`
      const count = countIn(databases.filter(({ downOn }) => downOn.includes(peerId)))
      const lacking = `, so ${counted(count, 'database lacks', 'databases lack')} a replica`
      return {
        node: peerId,
        headline,
        summary: `${headline}${count > 0 ? lacking : ''}.`,
        nextStep: `Read its log, and start it again. If it will not come back, run \`dbcluster node forget ${names.argument(peerId)}\` and add another node.`,
      }
    }),
  ended: (node) => `${node} is up again.`,
}

const REPLICAS_MISSING: Condition = {
  name: 'DbclusterReplicasMissing',
  severity: 'warning',
  threshold: 0,
  forMs: 10 * MINUTE_MS,
  appStep: 'dbcluster replaces the replicas if another node has room. Tell the operator of the network if this lasts.',
  find: (situation) => {
    // What a node that is down explains belongs to that problem.
    const isExplained = isAnyDown(situation)
    const found = apartFromDamage(situation).filter(
      ({ health, failedOn }) => health === 'degraded' && (failedOn.length > 0 || !isExplained),
    )
    if (found.length === 0) return []
    const nodes = [...new Set(found.flatMap(({ failedOn }) => failedOn))].map(situation.names.label)
    const all = namesIn(found)
    const then = nodes.length > 0 ? `read the log of ${listed(nodes)}` : 'add a node, or raise `database.max_databases`'
    return [
      {
        databases: all,
        summary: `${counted(all.length, 'database lacks', 'databases lack')} a replica: ${listed(all)}.`,
        nextStep: `dbcluster replaces replicas by itself if a node has room. If this lasts, ${then}.`,
      },
    ]
  },
  isHidden: isAnyDown,
  ended: () => 'All databases have all their replicas again.',
}

const NODES_DISCONNECTED: Condition = {
  name: 'DbclusterNodesDisconnected',
  severity: 'warning',
  threshold: 0,
  forMs: 10 * MINUTE_MS,
  find: (situation) => {
    const { members, names } = situation
    const up = new Set(members.filter(({ isUp }) => isUp).map(({ peerId }) => peerId))
    const pairs = measured(situation).flatMap(({ node, unreached }) =>
      unreached.filter((other) => up.has(other)).map((other) => [node, other].map(names.label).sort().join(' to ')),
    )
    if (pairs.length === 0) return []
    return [
      {
        headline: 'some nodes cannot reach each other',
        summary: `Nodes are up, but have no connection: ${listed([...new Set(pairs)])}.`,
        nextStep:
          'Check the network and the firewalls between these machines. `dbcluster node list` shows what each one sees.',
      },
    ]
  },
  isHidden: isAnyDown,
  ended: () => 'All nodes reach each other again.',
}

const DISK_ALMOST_FULL: Condition = {
  name: 'DbclusterDiskAlmostFull',
  severity: 'warning',
  threshold: DISK_FREE_MIN,
  forMs: 5 * MINUTE_MS,
  ...ofEachNode(({ disk }, { label, argument }) => {
    if (disk === null || !(disk.free / disk.size < DISK_FREE_MIN)) return undefined
    return {
      headline: `the disk of ${label} is almost full`,
      summary: `The disk of ${label} has ${percent(disk.free / disk.size)} free space left.`,
      nextStep: `Free some space, use a larger disk, or run \`dbcluster node drain ${argument}\`. With less than 16 MiB the node stops its replicas.`,
    }
  }),
  ended: (node) => `The disk of ${node} has enough free space again.`,
}

const REQUESTS_FAIL: Condition = {
  name: 'DbclusterRequestsFail',
  severity: 'warning',
  threshold: FAILED_SHARE_MAX,
  forMs: 5 * MINUTE_MS,
  find: (situation) => {
    const all = measured(situation)
    const failing = all.filter(({ requests }) => requests.stillFails).map(({ node }) => situation.names.label(node))
    const sum = (key: 'total' | 'failed'): number => all.reduce((total, { requests }) => total + requests[key], 0)
    const share = sum('failed') / sum('total')
    if (isAnyDown(situation) || failing.length === 0 || share <= FAILED_SHARE_MAX) return []
    return [
      {
        headline: `${percent(share)} of the requests fail`,
        summary: `${percent(share)} of the requests of the last 5 minutes failed inside dbcluster.`,
        nextStep: `Run \`dbcluster top\` to see which databases have errors, and read the log of ${listed(failing)}.`,
      },
    ]
  },
  isHidden: isAnyDown,
  ended: () => 'Requests succeed again.',
}

const MIGRATE = 'Unless a migration is running, run `dbcluster migrate`. `dbcluster db behind` shows what they lack.'

const DATABASES_BEHIND: Condition = {
  name: 'DbclusterDatabasesBehind',
  severity: 'warning',
  threshold: 0,
  forMs: 60 * MINUTE_MS,
  appStep: MIGRATE,
  find: ({ behind = [] }) => {
    if (behind.length === 0) return []
    const headline = `${counted(behind.length, 'database lacks', 'databases lack')} a migration`
    return [
      { databases: behind, headline, summary: `${headline} of the template: ${listed(behind)}.`, nextStep: MIGRATE },
    ]
  },
  ended: () => 'All databases have the migrations of their templates.',
}

/** Everything that can be wrong, the worst first. */
export const CONDITIONS: readonly Condition[] = [
  DISKS_SET_BACK,
  MAJORITY_LOST,
  NODE_CLONED,
  DATABASES_UNAVAILABLE,
  DATABASES_DAMAGED,
  REPLICAS_DIFFER,
  WRITES_STUCK,
  NETWORK_FULL,
  NOT_ADMITTED,
  NODE_DOWN,
  DISK_ALMOST_FULL,
  REPLICAS_MISSING,
  NODES_DISCONNECTED,
  WAKES_WAIT,
  REQUESTS_FAIL,
  CLOCK_WRONG,
  NAME_UNRESOLVED,
  BACKUP_STORE_WRONG,
  DATABASES_SET_BACK,
  HISTORY_LAGS,
  HISTORY_HAS_GAP,
  BACKUPS_LATE,
  DAMAGE_FOUND,
  COMPARISON_FAILS,
  SCRUB_OVERDUE,
  RESTORE_TEST_FAILED,
  RESTORE_TEST_LATE,
  NETWORK_ALMOST_FULL,
  MAJORITY_IN_ONE_ZONE,
  DATABASES_BEHIND,
]
