import type { DamagedDatabase, DamageRepair, NodeScrub, ScrubStatus } from '@dbcluster/protocol'
import { table } from './table.js'
import { formatAge, formatCount } from './units.js'

/** `dbcluster status` shows the repairs of this time, and at most so many. */
const RECENT = { ms: 30 * 86_400_000, max: 5 } as const

const OUTCOMES: Readonly<Record<DamageRepair['outcome'], string>> = {
  mended: 'file mended',
  replacing: 'being replaced',
  replaced: 'replica replaced',
  kept: 'kept: no sound replica',
  dropped: 'database deleted or restored',
}

/** The name of a node that has answered, or else its peer id. */
export const nodeIn = ({ nodes }: ScrubStatus, peerId: string): string =>
  nodes.find(({ peer_id }) => peer_id === peerId)?.name ?? peerId

/** The age of the oldest scrub, and the recent repairs, for `dbcluster status`. */
export const summarizeScrub = (status: ScrubStatus, nowMs: number): string => {
  const { oldest_age_seconds: age, nodes, repairs, requested, silent_nodes } = status
  const isOff = nodes.every(({ interval_seconds }) => interval_seconds === 0)
  const scope = silent_nodes.length > 0 ? ' on the nodes that answer' : ''
  const sentences = [
    age === null
      ? 'Scrub: not all replicas have been verified yet.'
      : `Scrub: all replicas${scope} are verified, the oldest ${formatAge(1_000 * age)}.`,
    ...(isOff ? ['The routine scrub is off.'] : []),
    ...(requested.some(({ state }) => state === 'running') ? ['A requested scrub is running.'] : []),
  ]
  const recent = repairs.filter(({ at }) => nowMs - Date.parse(at) < RECENT.ms).slice(0, RECENT.max)
  const more = repairs.length - recent.length
  return [
    sentences.join(' '),
    ...(recent.length > 0 ? [describeRepairs(status, recent, nowMs)] : []),
    ...(more > 0 ? [`\`dbcluster scrub --status\` also lists ${formatCount(more, 'earlier repair')}.`] : []),
  ].join('\n')
}

/** All that the nodes know of the scrub, for `dbcluster scrub --status`. */
export const describeScrubStatus = (status: ScrubStatus, nowMs: number): string => {
  const { nodes, requested, damaged, repairs, silent_nodes } = status
  const rows = nodes.map((node) => [
    node.name,
    node.age_seconds === null ? 'not yet' : formatAge(1_000 * node.age_seconds),
    routineOf(node),
  ])
  const running = requested.filter(({ state }) => state === 'running')
  return [
    table([['NODE', 'OLDEST SCRUB', 'ROUTINE SCRUB'], ...rows]),
    ...silent_nodes.map((peerId) => `The node ${peerId} does not answer.`),
    ...running.map(
      ({ database = 'all databases', started_at }) =>
        `A scrub of ${database} is running. It began ${formatAge(nowMs - Date.parse(started_at))}.`,
    ),
    repairs.length === 0 ? 'The nodes have found no damage.' : describeRepairs(status, repairs, nowMs),
    ...damaged.map((one) => describeDamaged(status, one)),
  ].join('\n\n')
}

const routineOf = ({ interval_seconds, pass, unverified }: NodeScrub): string => {
  if (interval_seconds === 0) return 'off'
  if (pass !== undefined) return `at ${pass.visited.toLocaleString('en')} of ${formatCount(pass.total, 'replica')}`
  return unverified > 0 ? `retries ${formatCount(unverified, 'replica')}` : 'waits for its next pass'
}

/** A table of repairs. */
export const describeRepairs = (status: ScrubStatus, repairs: readonly DamageRepair[], nowMs: number): string =>
  table([
    ['DAMAGE FOUND', 'DATABASE', 'NODE', 'OUTCOME', 'FINDING'],
    ...repairs.map(({ at, database, node, outcome, finding }) => [
      formatAge(nowMs - Date.parse(at)),
      database,
      nodeIn(status, node),
      OUTCOMES[outcome] ?? outcome,
      finding,
    ]),
  ])

/** Damage that is left, with its next step. */
export const describeDamaged = (status: ScrubStatus, { database, state, nodes }: DamagedDatabase): string => {
  const on = nodes.map((peerId) => nodeIn(status, peerId)).join(', ')
  const [what, next] = {
    repairing: [`is damaged on ${on}, and is being repaired`, '`dbcluster status` shows the progress'],
    no_majority: [`is damaged on ${on}, and has no sound majority`, `dbcluster db recover ${database}`],
    no_sound_copy: [`is damaged on ${on}, and has no sound replica`, `dbcluster db restore ${database} --replace`],
    differing: [
      `differs on ${on}, and no majority agrees`,
      'export it from the node that has the right rows, and import that file with --replace',
    ],
    uncompared: [`cannot be compared on ${on}`, 'the log there has the cause, at "A replica could not be compared"'],
  }[state]
  return `${database} ${what}.\n  Next: ${next}`
}
