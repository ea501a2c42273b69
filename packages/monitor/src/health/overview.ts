import type { OverviewResult } from '@dbcluster/protocol'
import { counted, listed } from '../words.js'
import { measured } from './condition.js'
import { type Found, toProblem } from './problems.js'
import type { Situation } from './situation.js'

/** Problems that the sentence names. */
const HEADLINES_MAX = 2

type Counts = OverviewResult['databases']

/** The overview of a situation, without its events. */
export const overviewOf = (situation: Situation, found: readonly Found[]): Omit<OverviewResult, 'events'> => {
  const { members, waiting } = situation
  const databases = countDatabases(situation)
  const headlines = found.flatMap(({ headline }) => headline ?? [])
  const more = headlines.length - HEADLINES_MAX
  const wrong = [...headlines.slice(0, HEADLINES_MAX), ...(more > 0 ? [counted(more, 'more problem')] : [])]
  // A node that is not admitted may know few of the databases, or none.
  const counts = waiting === undefined ? [describeCounts(databases)] : []
  const clauses = found[0]?.headline === undefined ? [...counts, ...wrong] : [...wrong, ...counts]
  return {
    // A node's name keeps its case.
    summary: clauses.join('; ').replace(/^(the|there|some) /, (word) => word.charAt(0).toUpperCase() + word.slice(1)),
    databases,
    nodes: { total: members.length, up: members.filter(({ isUp }) => isUp).length },
    problems: found.map(toProblem),
  }
}

/** Risky settings. They are no problems, so a network that has always had them raises no alert. */
export const warningsOf = (situation: Situation): Pick<OverviewResult, 'warnings'> => {
  const nodes = measured(situation).flatMap(({ node, acceptsAnyAudience }) =>
    acceptsAnyAudience === true ? situation.names.label(node) : [],
  )
  if (nodes.length === 0) return {}
  return {
    warnings: [
      `JWTs that were made for other services are accepted by ${listed(nodes)}. Set \`audience\` for each issuer in \`auth.jwt\`.`,
    ],
  }
}

const countDatabases = ({ databases, healthy: { total, awake } }: Situation): Counts => {
  const counts = { total, healthy: total, awake, degraded: 0, unavailable: 0 }
  for (const { names, health, isAwake, stuck } of databases) {
    counts.total += names.length
    if (stuck === undefined || health === 'unavailable') counts[health] += names.length
    else counts[stuck.isMajority ? 'unavailable' : 'degraded'] += names.length
    if (isAwake) counts.awake += names.length
  }
  return counts
}

const describeCounts = ({ total, healthy, awake, degraded, unavailable }: Counts): string => {
  if (total === 0) return 'there are no databases yet'
  if (total === 1 && healthy === 1) return `1 database is healthy and ${awake === 1 ? 'awake' : 'asleep'}`
  const groups = [
    [unavailable, 'is unavailable', 'are unavailable'],
    [degraded, 'lacks a replica', 'lack a replica'],
    [healthy, 'is healthy', 'are healthy'],
  ] as const
  const clauses = groups
    .filter(([count]) => count > 0)
    .map(([count, one, many], at) =>
      at === 0 ? counted(count, `database ${one}`, `databases ${many}`) : counted(count, one, many),
    )
  if (total === 1 || unavailable === total) return clauses.join(', ')
  return [...clauses, awake === 0 ? 'none is awake' : counted(awake, 'is awake', 'are awake')].join(', ')
}
