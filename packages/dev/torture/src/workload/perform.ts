import type { Database } from '@dbcluster/client'
import type { Invocation, Level, Outputs, Transfer } from '../history/event.js'

/** Reads and writes through the SDK; dumps, backups and libSQL transactions go other ways. */
export type ClientInvocation = Exclude<
  Invocation,
  { f: 'replica.dump' | 'marks.write' | `${'backup' | 'moment'}.${string}` }
>

/** A swap that found another value than it was told to replace: nothing was done, and that is no error. */
export const OTHER_VALUE = 'OTHER_VALUE'

/** What an operation brought: an answer (none for writes), or {@link OTHER_VALUE}. */
export type Performed = { readonly output?: Outputs[keyof Outputs]; readonly servedBy?: string } | typeof OTHER_VALUE

/** Carries one operation out through the SDK. @throws DbClusterError */
export const perform = async (db: Database, invocation: ClientInvocation, timeoutMs: number): Promise<Performed> => {
  const name = invocation.key.slice(invocation.key.indexOf('/') + 1)
  switch (invocation.f) {
    case 'register.write': {
      const { meta } = await db.execute(
        'INSERT INTO registers (key, value) VALUES (?, ?) ON CONFLICT (key) DO UPDATE SET value = excluded.value',
        [name, invocation.value],
        { timeoutMs },
      )
      return { servedBy: meta.servedBy }
    }
    case 'register.cas': {
      const [from, to] = invocation.value
      const swap = 'UPDATE registers SET value = ? WHERE key = ? AND value = ?'
      const { rowsAffected, meta } = await db.execute(swap, [to, name, from], { timeoutMs })
      return rowsAffected === 1 ? { servedBy: meta.servedBy } : OTHER_VALUE
    }
    case 'list.append': {
      const append = 'INSERT INTO entries (list, value) VALUES (?, ?)'
      if (invocation.sweeps) {
        const add = ['UPDATE swept SET total = total + ?', [invocation.value]] as const
        const sweep = 'UPDATE swept SET sweeps = sweeps + 1'
        await db.transaction([sweep, add, [append, [name, invocation.value]]], { timeoutMs })
        return {}
      }
      const { meta } = await db.execute(append, [name, invocation.value], { timeoutMs })
      return { servedBy: meta.servedBy }
    }
    case 'bank.transfer':
      if (invocation.by === 'steps') return transferInSteps(db, name, invocation.value, timeoutMs)
      await transfer(db, name, invocation.value, timeoutMs)
      return {}
    default:
      return read(db, name, invocation, timeoutMs)
  }
}

/** All or nothing; nothing when the money isn't there. */
const transfer = async (db: Database, bank: string, { id, from, to, amount }: Transfer, timeoutMs: number) => {
  const covered = 'EXISTS (SELECT 1 FROM accounts WHERE bank = ? AND account = ? AND balance >= ?)'
  await db.transaction(
    [
      { sql: `SELECT ${covered}`, args: [bank, from, amount], assert: true },
      ['UPDATE accounts SET balance = balance - ? WHERE bank = ? AND account = ?', [amount, bank, from]],
      ['UPDATE accounts SET balance = balance + ? WHERE bank = ? AND account = ?', [amount, bank, to]],
      [RECORD, [id, bank, from, to, amount]],
    ],
    { timeoutMs },
  )
}

const RECORD = 'INSERT INTO transfers (id, bank, source, target, amount) VALUES (?, ?, ?, ?, ?)'

/** The same as an application does it that reads before it writes: it sets balances that it computed, so a lost update shows. */
const transferInSteps = async (
  db: Database,
  bank: string,
  { id, from, to, amount }: Transfer,
  timeoutMs: number,
): Promise<Performed> => {
  const options = { timeoutMs }
  const transaction = db.begin()
  try {
    const { values = [] } = await transaction.execute(
      'SELECT balance FROM accounts WHERE bank = ? ORDER BY account',
      [bank],
      options,
    )
    const balances = values.map(([balance]) => Number(balance))
    const [source = 0, target = 0] = [balances[from], balances[to]]
    if (source < amount) return OTHER_VALUE
    const set = 'UPDATE accounts SET balance = ? WHERE bank = ? AND account = ?'
    await transaction.execute(set, [source - amount, bank, from], options)
    await transaction.execute(set, [target + amount, bank, to], options)
    await transaction.execute(RECORD, [id, bank, from, to, amount], options)
    await transaction.commit(options)
    return {}
  } finally {
    // It has ended, or it ends by itself.
    await transaction.rollback(options).catch(() => undefined)
  }
}

const read = async (
  db: Database,
  name: string,
  { f, level }: Extract<ClientInvocation, { level: Level }>,
  timeoutMs: number,
): Promise<Performed> => {
  const [sql, args] = QUERIES[f](name)
  const { values, meta } = await db.query(sql, args, { consistency: level, timeoutMs })
  const rows = values.map((row) => row.map(Number))
  return { output: outputOf(f, rows), servedBy: meta.servedBy }
}

type Read = Extract<ClientInvocation, { level: Level }>['f']

const QUERIES: Readonly<Record<Read, (name: string) => readonly [sql: string, args: readonly string[]]>> = {
  'register.read': (name) => ['SELECT value FROM registers WHERE key = ?', [name]],
  'list.read': (name) => ['SELECT value FROM entries WHERE list = ? ORDER BY seq', [name]],
  'bank.read': (name) => ['SELECT balance FROM accounts WHERE bank = ? ORDER BY account', [name]],
  'marks.read': () => ['SELECT id, step FROM marks ORDER BY id, step', []],
  'bank.audit': (name) => [AUDIT, [name, name]],
}

const outputOf = (f: Read, rows: readonly (readonly number[])[]): Outputs[Read] => {
  switch (f) {
    case 'register.read':
      return rows[0]?.[0] ?? null
    case 'list.read':
    case 'bank.read':
      return rows.flat()
    case 'marks.read':
      return rows.map(([id = 0, step = 0]) => [id, step] as const)
    case 'bank.audit':
      return {
        balances: rows.flatMap(([id, , , amount]) => (id === 0 && amount !== undefined ? [amount] : [])),
        transfers: rows.flatMap(([id = 0, from = 0, to = 0, amount = 0]) =>
          id === 0 ? [] : [{ id, from, to, amount }],
        ),
      }
  }
}

/** Balances and transfers of one moment; ids of transfers begin with 1. */
const AUDIT = `SELECT 0 AS id, account AS source, 0 AS target, balance AS amount FROM accounts WHERE bank = ?
  UNION ALL SELECT id, source, target, amount FROM transfers WHERE bank = ? ORDER BY 1, 2`
