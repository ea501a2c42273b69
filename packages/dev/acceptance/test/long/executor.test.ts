import type { DataOperation, InteractResult, Statement as Sent } from '@dbcluster/protocol'
import { HAS_SAME_SQLITE, Twins, type TwinsInit } from '@dbcluster/query/test-twins'
import { PLAYS_ALL, REPEAT } from '@dbcluster/testkit'
import { expect, test } from '@jest/globals'
import { chanceFrom } from '../support/chance.js'
import { scenarioOf } from '../support/sql/generate/scenario.js'
import { type Group, groupsOf } from '../support/sql/play.js'
import { bindStatement, type Statement } from '../support/sql/statement.js'
import { SCHEMA, TABLES, scenarioOf as valuesOf } from '../support/values/scenario.js'

/** Statements to generate. Each is sent in three ways. */
const STATEMENTS = Number(process.env.DBCLUSTER_TEST_STATEMENTS ?? (PLAYS_ALL ? 1_200 * REPEAT : 400))
const FIRST_SEED = Number(process.env.DBCLUSTER_TEST_SEED ?? 1)
const DIFFERENCES_SHOWN = 5
/** In a short run, the declines of one scenario can be a tenth of all commands. */
const SAME_BYTES_MIN = STATEMENTS < 1_200 ? 0.8 : 0.9
const FREE_PAGES_MAX = 100
const LIMIT_MS = 900_000 + STATEMENTS * 300

/** The files that the scenarios begin with. Seeds take them in turn. */
const FILES = [
  { first: 'PRAGMA page_size=4096' },
  { first: 'PRAGMA page_size=512; PRAGMA auto_vacuum=FULL', maxSizeBytes: 2 ** 30 },
  { first: 'PRAGMA page_size=16384; PRAGMA auto_vacuum=INCREMENTAL' },
]
const OBJECTS = "SELECT type, name FROM sqlite_schema WHERE type IN ('table', 'view') AND name NOT GLOB 'sqlite_*'"

type Way = (twins: Twins, group: Group) => Promise<unknown>

const database = 'test'
const hasFailed = (answer: unknown): boolean => 'code' in (answer as object)

const sent = (statement: Statement): Sent => {
  const { sql, args, names } = bindStatement(statement)
  return { sql, args: names ? Object.fromEntries(names.map((name, at) => [name, args[at] ?? null])) : args }
}

let keys = 0
/** Every other request has an idempotency key. */
const keyed = (): object => (keys++ % 2 === 0 ? { idempotencyKey: `key-${keys}` } : {})

const execute = (twins: Twins, statement: Statement, more = {}): Promise<unknown> =>
  twins.run({ op: 'execute', database, statement: sent(statement), ...more } as DataOperation)
const several = (twins: Twins, op: string, group: Group, more = {}): Promise<unknown> =>
  twins.run({ op, database, statements: group.map(sent), ...more } as DataOperation)

const alone: Way = async (twins, group) => {
  for (const statement of group) await execute(twins, statement)
}

/** A request that fails as a whole is divided, because later statements need its tables and rows. */
const inParts = (op: string, more: () => object = () => ({})): Way => {
  const send: Way = async (twins, group) => {
    if (!hasFailed(await several(twins, op, group, more())) || group.length === 1) return
    await send(twins, group.slice(0, group.length >> 1))
    await send(twins, group.slice(group.length >> 1))
  }
  return send
}

/** Writes that arrive together share an entry. */
const together: Way = (twins, group) => Promise.all(group.map((statement) => execute(twins, statement, keyed())))

const open: Way = async (twins, group) => {
  let transaction: string | undefined
  for (const statement of group) {
    const answer = (await several(twins, 'interact', [statement], { transaction })) as InteractResult
    transaction = answer.transaction ?? transaction
  }
  if (!hasFailed(await several(twins, 'interact', [], { transaction, end: 'commit' }))) return
  await several(twins, 'interact', [], { transaction, end: 'rollback' })
  await alone(twins, group)
}

const waysOf = (seed: number): readonly Way[] => [
  chanceFrom(seed).happens(0.5) ? alone : together,
  [
    inParts('batch'),
    inParts('transaction', keyed),
    inParts('batch'),
    inParts('transaction', () => ({ foreignKeys: false })),
  ][seed % 4] as Way,
  open,
]

const empty = async (twins: Twins): Promise<void> => {
  const { rows } = (await execute(twins, { sql: OBJECTS })) as { rows: string[][] }
  const drops = rows.map(([type, name]) => ({ sql: `DROP ${type} ${name}` }))
  if (drops.length > 0)
    expect(await several(twins, 'transaction', drops, { foreignKeys: false })).toHaveProperty('results')
}

/** Plays on new twins, and then replays their history. It prints the counts. */
const compare = async (init: TwinsInit, play: (twins: Twins) => Promise<number>): Promise<void> => {
  const twins = await Twins.start(init)
  try {
    const generated = await play(twins)
    const replay = await twins.checkHistory()
    const { verdicts, differences } = twins
    const count = (verdict: string): number => verdicts.filter((one) => one === verdict).length
    const counts = [...new Set(verdicts)].map((verdict) => `${count(verdict)} ${verdict}`).join(', ')
    process.stdout.write(
      `${generated} statements, ${verdicts.length} commands: ${counts}; replay: ${replay}; ${differences.length} differences\n`,
    )
    for (const difference of differences.slice(0, DIFFERENCES_SHOWN)) process.stdout.write(`${difference}\n`)
    expect(differences.length).toBe(0)
    // An executor that declines much would pass without this. Unused bytes and the place of a cell can depend on the past of a connection.
    expect(count('same bytes') / verdicts.length).toBeGreaterThan(HAS_SAME_SQLITE ? SAME_BYTES_MIN : 0.15)
  } finally {
    await twins.stop()
  }
}

test.each(FILES.map((file, at) => [file.first, file, at] as const))(
  `random statements from seed ${FIRST_SEED} on do the same in the executor as in rqlited, after %s`,
  (_, file, at) =>
    compare(file, async (twins) => {
      let generated = 0
      for (let seed = FIRST_SEED + at; generated < STATEMENTS / FILES.length; seed += FILES.length) {
        const statements = scenarioOf(seed)
        generated += statements.length
        for (const way of waysOf(seed)) {
          await empty(twins)
          for (const group of groupsOf(statements, seed)) await way(twins, group)
        }
        // The twins read whole files after each command, and a few scenarios leave megabytes.
        const { rows } = (await execute(twins, { sql: 'PRAGMA freelist_count' })) as { rows: number[][] }
        if (Number(rows[0]?.[0]) > FREE_PAGES_MAX) await execute(twins, { sql: 'VACUUM' })
      }
      return generated
    }),
  LIMIT_MS,
)

test(
  `values at the edges from seed ${FIRST_SEED} on do the same`,
  () =>
    compare({ first: SCHEMA.join(';') }, async (twins) => {
      let generated = 0
      for (let seed = FIRST_SEED; generated < STATEMENTS / 4; seed += 1) {
        const steps = valuesOf(chanceFrom(seed), seed).filter(({ kind }) => kind !== 'refused')
        const statements = steps.map(({ sql, args }) => ({ sql, args }))
        generated += statements.length
        // Reads reach rqlited only beside a write.
        const operations =
          seed % 2 === 0 ? [{ op: 'batch', statements }] : statements.map((statement) => ({ op: 'execute', statement }))
        for (const operation of operations) await twins.run({ database, ...operation } as DataOperation)
        await twins.run({ op: 'batch', database, statements: TABLES.map((table) => ({ sql: `DELETE FROM ${table}` })) })
      }
      return generated
    }),
  LIMIT_MS,
)
