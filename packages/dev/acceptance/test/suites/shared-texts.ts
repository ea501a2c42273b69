import { createClient } from '@dbcluster/client'
import { normalizeInteger, type SqlValue, writeJson } from '@dbcluster/protocol'
import { REPEAT, type TestCluster } from '@dbcluster/testkit'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { hibernate } from '../support/asleep.js'
import { type Chance, chanceFrom, pick } from '../support/chance.js'
import { leaderOf } from '../support/placement.js'
import { loadPlainSqlite, type PlainSqlite } from '../support/sql/plain-sqlite.js'
import { isFailure } from '../support/sql/statement.js'
import { type Api, type Entry, OTHER_TABLE, openEntry } from '../support/values/apis.js'
import type { Step } from '../support/values/scenario.js'

const DATABASE = 'shared-texts'
const SEED = Number(process.env.DBCLUSTER_TEST_SEED ?? 1)
/** Each value of a request has such a mark. */
const MARK = /mark\d+x/g

const SCHEMA = [
  'CREATE TABLE docs (id INTEGER PRIMARY KEY, doc)',
  `INSERT INTO docs VALUES (1, '{"a":1}'), (2, '{"a":2}'), (3, '{"a":3}')`,
  'CREATE VIRTUAL TABLE words USING fts5 (body)',
  "INSERT INTO words VALUES ('red fox'), ('red hen')",
  'CREATE TABLE notes (owner, path CHECK (length(path) < 5), found)',
]

/** A text, and its arguments for a request that succeeds or fails. No answer depends on another request. */
type Text = readonly [Step['kind'], sql: string, args: (mark: string, fails: boolean) => NonNullable<Step['args']>]

const path = (mark: string, fails: boolean): string => (fails ? mark : '$.a')

const TEXTS: readonly Text[] = [
  ['read', `SELECT ?, json_extract('{"a":1}', ?)`, (mark, fails) => [mark, path(mark, fails)]],
  // The failure comes after the first rows.
  ['read', "SELECT ?, json_extract(doc, iif(id < 3, '$.a', ?)) FROM docs", (mark, fails) => [mark, path(mark, fails)]],
  // The comment makes every API read row by row.
  [
    'read',
    '/**/ SELECT :mark, json_extract(doc, :path) FROM docs',
    (mark, fails) => ({ mark, path: path(mark, fails) }),
  ],
  [
    'read',
    'SELECT ?, body FROM words WHERE words MATCH ? ORDER BY rowid',
    (mark, fails) => [mark, fails ? `${mark}:red` : 'red'],
  ],
  ['read', 'SELECT ?, ntile(?) OVER (ORDER BY id) FROM docs', (mark, fails) => [mark, fails ? 0 : 2]],
  ['read', 'SELECT ?, abs(?)', (mark, fails) => [mark, fails ? -(2n ** 63n) : -1]],
  [
    'returning',
    `INSERT INTO notes VALUES (?, '', json_extract('{"a":1}', ?)) RETURNING owner, found`,
    (mark, fails) => [mark, path(mark, fails)],
  ],
  ['returning', 'INSERT INTO notes VALUES (?, ?, 0) RETURNING owner', (mark, fails) => [mark, path(mark, fails)]],
]

/** Callers with different credentials send the same few texts at once. Invariant I13: no request leaves anything behind for the next. */
export const describeSharedTexts = (of: () => TestCluster): void =>
  describe(`failing and succeeding requests of different callers share texts (seed ${SEED})`, () => {
    let plain: PlainSqlite
    /** Each has an entry at the gateway and at each node. */
    let callers: readonly (readonly Entry[])[] = []
    let requests = 0

    beforeAll(async () => {
      const cluster = of()
      plain = (await loadPlainSqlite())()
      for (const sql of SCHEMA) plain.run({ sql, args: [] })
      await using admin = createClient({ url: cluster.gateway.url, apiKey: cluster.key })
      await (await admin.database(DATABASE)).transaction([...SCHEMA, OTHER_TABLE])
      const { key } = await admin.keys.create({ scope: 'write', databases: [DATABASE] })
      const { token } = await admin.tokens.create(DATABASE, { scope: 'write' })
      const places = [undefined, ...cluster.nodes.keys()]
      const open = (credential: string) =>
        Promise.all(places.map((node) => openEntry(cluster, DATABASE, node, credential)))
      callers = await Promise.all([cluster.key, key, token].map(open))
    })
    afterAll(async () => {
      plain?.close()
      await Promise.all(callers.flat().map((entry) => entry.close()))
    })

    /** @returns how the answer differs from the one that plain SQLite gives to this request alone */
    const send = async (api: Api, [kind, sql, argsOf]: Text, fails: boolean): Promise<readonly string[]> => {
      requests += 1
      const mark = `mark${requests}x`
      const args = argsOf(mark, fails)
      const typed = Object.values(args).map((value) => (typeof value === 'number' ? BigInt(value) : value))
      const alone = plain.run({ sql, args: typed })
      expect([sql, isFailure(alone)]).toEqual([sql, fails])
      const answer = await api.run({ kind, sql, args }).then(writeJson, (error: unknown) => String(error))
      const narrow = (value: SqlValue): SqlValue => (typeof value === 'bigint' ? normalizeInteger(value) : value)
      const isRight = isFailure(alone)
        ? answer.includes(alone.message) && (answer.match(MARK) ?? []).every((found) => found === mark)
        : answer === writeJson(alone.rows.map((row) => row.map(narrow)))
      return isRight ? [] : [`${api.name}: ${sql} with ${writeJson(args)} gave ${answer}`]
    }

    /** All callers use one API of one node, so that they meet in the same caches. */
    const play = async (chance: Chance, isAsleep: boolean): Promise<readonly string[]> => {
      const wrong: string[] = []
      for (const [at, { kinds, readsAsleep }] of (callers[0]?.[0]?.apis ?? []).entries())
        for (const text of TEXTS) {
          if (kinds?.includes(text[0]) === false || (isAsleep && !(readsAsleep && text[0] === 'read'))) continue
          const place = pick(chance, [...(callers[0]?.keys() ?? [])])
          const turns = callers.map((entries) => {
            const failsFirst = chance.happens(0.5)
            return async () => {
              for (const fails of [failsFirst, !failsFirst])
                wrong.push(...(await send(entries[place]?.apis[at] as Api, text, fails)))
            }
          })
          await Promise.all(turns.map((turn) => turn()))
        }
      return wrong
    }

    test.each(Array.from({ length: REPEAT }, (_, round) => SEED + round))(
      'each gets the answer that it gets alone, awake and asleep: round %i',
      async (seed) => {
        const chance = chanceFrom(seed)
        expect(await play(chance, false)).toEqual([])
        await hibernate(of(), await leaderOf(of(), 0, DATABASE), DATABASE)
        expect(await play(chance, true)).toEqual([])
      },
      300_000,
    )
  })
