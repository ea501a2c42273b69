import type { ExportFormat } from '@dbcluster/client'
import { normalizeInteger, writeJson } from '@dbcluster/protocol'
import type { TestCluster } from '@dbcluster/testkit'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { hibernate } from '../support/asleep.js'
import { type Chance, chanceFrom, pick } from '../support/chance.js'
import { leaderOf } from '../support/placement.js'
import { loadPlainSqlite, type PlainSqlite } from '../support/sql/plain-sqlite.js'
import { isFailure } from '../support/sql/statement.js'
import { type Api, type Entry, OTHER_TABLE, openEntry, type Rows } from '../support/values/apis.js'
import { SCHEMA, type Step, scenarioOf, TABLES } from '../support/values/scenario.js'

const DATABASE = 'edge-values'
const IMPORTED = 'edge-values-imported'
/** `DBCLUSTER_TEST_SEED=17` begins with a seed that has failed. */
const FIRST_SEED = Number(process.env.DBCLUSTER_TEST_SEED ?? 1)
const ROUND_LIMIT_MS = 300_000

interface Size {
  readonly rounds: number
  readonly seedsPerRound: number
}

/** A seed that has run, with the statement that reads all its rows. */
interface Played {
  readonly seed: number
  readonly chance: Chance
  readonly readAll: Step
}

/**
 * Random values at the edges go through every API, and every answer must be that of plain SQLite. The nodes must serve HTTP.
 * The seeds of a round share one sleep, one export and one import, which take longer than many seeds.
 */
export const describeValuesModel = (of: () => TestCluster, size: Size): void =>
  describe('random values come back as plain SQLite stores them', () => {
    let plain: PlainSqlite
    let gateway: Entry
    let nodes: readonly Entry[] = []

    beforeAll(async () => {
      const cluster = of()
      plain = (await loadPlainSqlite())()
      for (const sql of SCHEMA) runPlain(plain, { sql })
      await (await cluster.httpClient().database(DATABASE)).transaction([...SCHEMA, OTHER_TABLE])
      gateway = await openEntry(cluster, DATABASE)
      nodes = await Promise.all(cluster.nodes.map((_, node) => openEntry(cluster, DATABASE, node)))
    })
    afterAll(async () => {
      plain?.close()
      await Promise.all([gateway, ...nodes].map((entry) => entry?.close()))
    })

    /** Runs a statement on both sides. @returns how the answers differ */
    const differenceOf = async (step: Step, api: Pick<Api, 'run'>): Promise<string | undefined> => {
      const answer = await api.run(step).catch((error: unknown) => `an error: ${String(error)}`)
      if (step.kind !== 'refused') return describeDifference(answer, runPlain(plain, step))
      return typeof answer === 'string' && /surrogate/.test(answer) ? undefined : `not refused, got ${show(answer)}`
    }

    /** Sends a statement through one of the APIs that fit, at the leader, a follower or the gateway. */
    const send = async (step: Step, chance: Chance, at: { leader: number; isAsleep?: boolean }): Promise<string[]> => {
      const follower = (at.leader + chance.integer(1, nodes.length - 1)) % nodes.length
      const places = { leader: nodes[at.leader], follower: nodes[follower], gateway }
      const [place, entry] = pick(chance, Object.entries(places))
      const fits = ({ kinds, readsAsleep }: Api): boolean =>
        (kinds?.includes(step.kind) ?? true) && (at.isAsleep !== true || readsAsleep === true)
      const api = pick(chance, entry?.apis.filter(fits) ?? [])
      const difference = await differenceOf(step, api)
      return difference === undefined ? [] : [`${api.name} at the ${place}: ${difference}, for ${show(step.sql)}`]
    }

    const exportAndImport = async (format: ExportFormat): Promise<Pick<Api, 'run'>> => {
      const [from, to] = format === 'sql' ? [of().httpClient(), of().client()] : [of().client(), of().httpClient()]
      const file = await (await from.database(DATABASE)).export({ format })
      await to.databases.import(IMPORTED, file, { replace: true })
      const imported = await to.database(IMPORTED)
      return { run: async ({ sql }) => (await imported.query(sql)).values }
    }

    const playRound = async (first: number, format: ExportFormat): Promise<readonly string[]> => {
      const cluster = of()
      const deletes = TABLES.map((table) => `DELETE FROM ${table}`)
      for (const sql of deletes) runPlain(plain, { sql })
      await (await cluster.httpClient().database(DATABASE)).transaction(deletes)
      const leader = await leaderOf(cluster, 0, DATABASE)
      // After its first failure, the rows of a seed may differ for good.
      const failures = new Map<number, string>()
      const note = (seed: number, when: string, [failure]: readonly (string | undefined)[]): void => {
        if (failure !== undefined && !failures.has(seed)) failures.set(seed, `seed ${seed}, ${when}, ${failure}`)
      }
      const played: Played[] = []
      for (let seed = first; seed < first + size.seedsPerRound; seed += 1) {
        const chance = chanceFrom(seed)
        const steps = scenarioOf(chance, seed)
        for (const step of steps) note(seed, 'awake', await send(step, chance, { leader }))
        played.push({ seed, chance, readAll: steps.at(-1) as Step })
      }
      await hibernate(cluster, leader, DATABASE)
      for (const { seed, chance, readAll } of played) {
        note(seed, 'asleep', await send(readAll, chance, { leader, isAsleep: true }))
      }
      expect(await cluster.ask(leader, { op: 'status', database: DATABASE })).toMatchObject({ status: 'hibernating' })
      const imported = await exportAndImport(format)
      for (const { seed, readAll } of played)
        note(seed, `imported as ${format}`, [await differenceOf(readAll, imported)])
      return [...failures.values()]
    }

    const rounds = Array.from({ length: size.rounds }, (_, round) => {
      const first = FIRST_SEED + round * size.seedsPerRound
      return [first, first + size.seedsPerRound - 1, round % 2 === 0 ? 'sql' : 'sqlite'] as const
    })
    test.each(rounds)(
      'seeds %d to %d: awake, asleep, and after an export as %s',
      async (first, _, format) => expect(await playRound(first, format)).toEqual([]),
      ROUND_LIMIT_MS,
    )
  })

const runPlain = (plain: PlainSqlite, { sql, args = [] }: Omit<Step, 'kind'>): Rows => {
  // The API takes a number without a fraction for an integer, also -0. The generator lists names in the order of their first use.
  const typed = Object.values(args).map((value) => (Number.isSafeInteger(value) ? BigInt(value as number) : value))
  const outcome = plain.run({ sql, args: typed })
  if (isFailure(outcome)) throw new Error(outcome.message)
  return outcome.rows.map((row) => row.map((value) => (typeof value === 'bigint' ? normalizeInteger(value) : value)))
}

/** JSON shows the storage class of a value. SQLite's -0 and 0 are equal. */
const describeDifference = (answer: Rows | string, expected: Rows): string | undefined => {
  if (typeof answer === 'string') return answer
  if (answer.length !== expected.length) return `${answer.length} rows instead of ${expected.length}`
  for (const [row, values] of expected.entries()) {
    const got = answer[row] ?? []
    if (got.length !== values.length) return `${got.length} columns instead of ${values.length}`
    const at = values.findIndex((value, column) => writeJson(value) !== writeJson(got[column]))
    if (at >= 0) return `${show(got[at])} instead of ${show(values[at])} in row ${row}, column ${at}`
  }
  return undefined
}

/** Short, and with invisible characters as escapes. */
const show = (value: unknown): string =>
  writeJson(value)
    .slice(0, 300)
    .replace(/[^ -~]/g, (char) => `\\u${char.charCodeAt(0).toString(16).padStart(4, '0')}`)
