import type { DamagedDatabase } from '@dbcluster/protocol'
import { counted, listed } from '../words.js'
import { type Condition, ofEachNode } from './condition.js'
import type { DatabaseState, Situation } from './situation.js'

const MINUTE_MS = 60_000
const HOUR_MS = 60 * MINUTE_MS
/** Repaired damage is a problem for as long as the range of its rule. */
const DAMAGE_SHOWN_MS = HOUR_MS

const inState = ({ damaged = [] }: Situation, state: DamagedDatabase['state']): readonly string[] =>
  damaged.flatMap((one) => (one.state === state ? one.database : []))

/** The states of the databases that {@link DATABASES_DAMAGED} does not explain. Databases in one state have the same damage. */
export const apartFromDamage = (situation: Situation): readonly DatabaseState[] => {
  const explained = new Set([...inState(situation, 'no_majority'), ...inState(situation, 'no_sound_copy')])
  return situation.databases.filter(({ names: [name = ''] }) => !explained.has(name))
}

/** The nodes cannot repair these databases by themselves. */
export const DATABASES_DAMAGED: Condition = {
  name: 'DbclusterDatabasesDamaged',
  severity: 'critical',
  threshold: 0,
  forMs: MINUTE_MS,
  appStep: 'Tell the operator of the network. The database needs a recovery or a restore.',
  find: (situation) => {
    const [few, none] = [inState(situation, 'no_majority'), inState(situation, 'no_sound_copy')]
    const cases = [
      {
        names: none,
        summary: `No sound replica is left of ${listed(none)}, so the damaged files are kept.`,
        step: `Restore ${listed(none)} with \`dbcluster db restore NAME --replace\`.`,
      },
      {
        names: few,
        summary: `Too few sound replicas are left of ${listed(few)}.`,
        step: `Continue ${listed(few)} from a sound replica with \`dbcluster db recover NAME\`.`,
      },
    ].filter(({ names }) => names.length > 0)
    if (cases.length === 0) return []
    return [
      {
        databases: [...none, ...few],
        headline: counted(none.length + few.length, 'database is damaged', 'databases are damaged'),
        summary: cases.map(({ summary }) => summary).join(' '),
        nextStep: cases.map(({ step }) => step).join(' '),
      },
    ]
  },
  ended: () => 'All databases have a sound majority again.',
}

/** Each replica matches its own checksums, so the nodes cannot tell which one is right. */
export const REPLICAS_DIFFER: Condition = {
  name: 'DbclusterReplicasDiffer',
  severity: 'critical',
  threshold: 0,
  forMs: MINUTE_MS,
  appStep: 'Reads may give different rows. Tell the operator of the network.',
  find: (situation) => {
    const databases = inState(situation, 'differing')
    if (databases.length === 0) return []
    const what = `replicas of ${counted(databases.length, 'database')} differ`
    return [
      {
        databases,
        headline: `the ${what}`,
        summary: `The ${what}, and no majority agrees: ${listed(databases)}.`,
        nextStep:
          'While the database sleeps, compare its rows on each node with the consistency `none`. Export it from the node that is right, and import that file with `--replace`.',
      },
    ]
  },
  ended: () => 'The replicas of all databases agree again.',
}

/** A replica with other rows would stay in service (I16). */
export const COMPARISON_FAILS: Condition = {
  name: 'DbclusterComparisonFails',
  severity: 'warning',
  threshold: 0,
  forMs: MINUTE_MS,
  appStep: 'Tell the operator of the network.',
  find: (situation) => {
    const databases = inState(situation, 'uncompared')
    if (databases.length === 0) return []
    const what = `replicas of ${counted(databases.length, 'database')} cannot be compared`
    return [
      {
        databases,
        headline: `the ${what}`,
        summary: `The ${what}, so a damaged one may stay in service: ${listed(databases)}.`,
        nextStep:
          '`dbcluster scrub --status` names the nodes. Their logs have the cause, at "A replica could not be compared". The nodes try again each hour.',
      },
    ]
  },
  ended: () => 'The replicas of all databases can be compared again.',
}

/** The repair needs no operator, but the disk does. */
export const DAMAGE_FOUND: Condition = {
  name: 'DbclusterDamageFound',
  severity: 'warning',
  threshold: 0,
  forMs: MINUTE_MS,
  ...ofEachNode(({ scrub }, { label, argument }) => {
    if ((scrub.damageAgeMs ?? DAMAGE_SHOWN_MS) >= DAMAGE_SHOWN_MS) return undefined
    return {
      headline: `${label} has found damage`,
      summary: `${label} has found a damaged file within the last hour.`,
      nextStep: `\`dbcluster scrub --status\` lists the repairs, and \`dbcluster scrub\` looks for more damage. Check the disk and memory of that machine. If damage recurs, run \`dbcluster node drain ${argument}\`.`,
    }
  }),
  ended: (node) => `${node} has found no new damage for an hour.`,
}

/** Its rule compares the age with the interval. */
export const SCRUB_OVERDUE: Condition = {
  name: 'DbclusterScrubOverdue',
  severity: 'warning',
  threshold: 1,
  forMs: HOUR_MS,
  ...ofEachNode(({ scrub }, { label }) => {
    if (scrub.intervalMs === 0 || scrub.ageMs <= scrub.intervalMs) return undefined
    const which = scrub.unverified > 0 ? counted(scrub.unverified, 'replica') : 'all its replicas'
    return {
      headline: `the scrub of ${label} is overdue`,
      summary: `${label} has not verified ${which} within \`database.scrub_interval\`.`,
      nextStep:
        'Run `dbcluster scrub`, which works at full speed and names what it cannot verify. If the routine scrub is too slow for this much data, raise the interval.',
    }
  }),
  ended: (node) => `${node} has verified all its replicas.`,
}
