import type { Chance } from '../chance.js'

/** Each kind of failure that SQLite treats in its own way has a place here. */
export const SCHEMA = [
  'CREATE TABLE accounts (id INTEGER PRIMARY KEY, amount INTEGER CHECK (amount >= 0))',
  'CREATE TABLE codes (code INTEGER UNIQUE ON CONFLICT ROLLBACK)',
  'CREATE TABLE notes (id INTEGER PRIMARY KEY, n INTEGER)',
  'CREATE TABLE cards (account REFERENCES accounts(id) DEFERRABLE INITIALLY DEFERRED)',
  "CREATE TRIGGER unlucky BEFORE INSERT ON notes WHEN new.n = 13 BEGIN SELECT RAISE(ROLLBACK, 'unlucky'); END",
]

/** The rows that each run begins with. */
export const RESET = [
  ...['cards', 'notes', 'codes', 'accounts'].map((table) => `DELETE FROM ${table}`),
  'INSERT INTO accounts VALUES (1, 100), (2, 100)',
  'INSERT INTO codes VALUES (1)',
]

/** All rows, as one text. */
export const DUMP = `SELECT json_array(
  (SELECT json_group_array(amount) FROM accounts), (SELECT json_group_array(code) FROM codes),
  (SELECT json_group_array(n) FROM notes), (SELECT json_group_array(account) FROM cards))`

/** Statements that dbcluster refuses, each at another place: the gateway, the node's check, and the rewriting for replicas. */
export const REFUSED = [
  "ATTACH 'other' AS other",
  'UPDATE accounts SET amount = ?',
  'UPDATE accounts SET amount = total_changes()',
]

/** The ways into the cluster. */
export const APIS = ['libSQL over HTTP', 'libSQL over WebSocket', 'SDK over HTTP', 'SDK over libp2p'] as const
export type Api = (typeof APIS)[number]

/** `one by one` waits for each answer, and `pipelined` does not. `batch` and `script` stop at a failure. */
export type Sending = 'one by one' | 'pipelined' | 'batch' | 'script'

export type Action =
  | { readonly kind: 'send'; readonly how: Sending; readonly statements: readonly string[] }
  | { readonly kind: 'pause'; readonly ms: number }
  | { readonly kind: 'kill the leader' }

/** What an application does. It catches each error and goes on. */
export type Script =
  | { readonly kind: 'at once'; readonly api: Api; readonly statements: readonly string[] }
  | {
      readonly kind: 'open'
      readonly api: Api
      readonly mode: 'write' | 'deferred'
      readonly actions: readonly Action[]
      readonly end: 'commit' | 'rollback'
    }

/** Longer than the nodes let a transaction be idle while others wait. */
const EXPIRES_MS = 2_700

const pick = <T>(chance: Chance, values: readonly T[]): T => values[chance.integer(0, values.length - 1)] as T
const some = <T>(count: number, make: () => T): T[] => Array.from({ length: count }, make)

/** Most writes give another result in another order. */
const plainStatement = (chance: Chance): string => {
  const [id, n] = [chance.integer(1, 2), chance.integer(1, 99)]
  if (chance.happens(0.15)) {
    return pick(chance, [
      'INSERT INTO accounts VALUES (7, 7), (1, 0)',
      'SELECT missing FROM accounts',
      'INSERT INTO codes VALUES (1)',
      'INSERT INTO notes (n) VALUES (13)',
      'WITH one(id) AS (VALUES (1)) INSERT OR ROLLBACK INTO accounts SELECT id, 0 FROM one',
      'INSERT INTO cards VALUES (9)',
    ])
  }
  return pick(chance, [
    'SELECT amount FROM accounts ORDER BY id',
    'SELECT count(*), sum(n * id) FROM notes',
    `UPDATE accounts SET amount = amount - ${n} WHERE id = ${id}`,
    `UPDATE accounts SET amount = amount * 3 % 200 + ${n} WHERE id = ${id}`,
    `UPDATE accounts SET amount = amount + ${n} WHERE id = ${id} RETURNING amount`,
    `INSERT INTO notes (n) SELECT amount + 100 FROM accounts WHERE id = ${id}`,
    `INSERT INTO codes VALUES (${n})`,
  ])
}

const statement = (chance: Chance): string => {
  if (chance.happens(0.1)) return pick(chance, REFUSED)
  if (chance.happens(0.12)) return pick(chance, ['SAVEPOINT a', 'SAVEPOINT a', 'ROLLBACK TO a', 'RELEASE a'])
  return plainStatement(chance)
}

const action = (chance: Chance): Action => {
  if (chance.happens(0.003)) return { kind: 'kill the leader' }
  if (chance.happens(0.2)) return { kind: 'pause', ms: chance.happens(0.06) ? EXPIRES_MS : chance.integer(1, 40) }
  const how = pick<Sending>(chance, ['one by one', 'one by one', 'pipelined', 'batch', 'script'])
  return { kind: 'send', how, statements: some(how === 'script' ? 1 : chance.integer(1, 3), () => statement(chance)) }
}

const script = (chance: Chance): Script => {
  const api = pick(chance, [...APIS, 'libSQL over HTTP', 'libSQL over WebSocket'] as const)
  if (chance.happens(0.3)) {
    return { kind: 'at once', api, statements: some(chance.integer(1, 3), () => plainStatement(chance)) }
  }
  const mode = chance.happens(0.5) ? 'write' : 'deferred'
  const actions = some(chance.integer(2, 4), () => action(chance))
  return { kind: 'open', api, mode, actions, end: chance.happens(0.7) ? 'commit' : 'rollback' }
}

/** What three applications do at the same time, two scripts each. */
export const scriptsOf = (chance: Chance): readonly (readonly Script[])[] =>
  some(3, () => some(2, () => script(chance)))
