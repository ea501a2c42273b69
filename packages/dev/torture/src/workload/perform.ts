import type { Database } from '@dbcluster/client'
import type { Invocation, Level, Outputs, Transfer } from '../history/event.js'

/** Reads and writes through the SDK; dumps, backups and libSQL transactions go other ways. */
export type ClientInvocation = Exclude<Invocation, { f: 'replica.dump' | 'marks.write' | `backup.${string}` }>

/** A swap that found another value than it was told to replace: nothing was done, and that is no error. */
export const OTHER_VALUE = 'OTHER_VALUE'

/** What an operation brought: an answer (none for writes), or {@link OTHER_VALUE}. */
export type Performed = { readonly output?: Outputs[keyof Outputs] } | typeof OTHER_VALUE

/** Carries one operation out through the SDK. @throws DbClusterError */
export const perform = async (db: Database, invocation: ClientInvocation, timeoutMs: number): Promise<Performed> => {
  const name = invocation.key.slice(invocation.key.indexOf('/') + 1)
  switch (invocation.f) {
    case 'register.write':
      await db.execute(
        'INSERT INTO registers (key, value) VALUES (?, ?) ON CONFLICT (key) DO UPDATE SET value = excluded.value',
        [name, invocation.value],
        { timeoutMs },
      )
      return {}
    case 'register.cas': {
      const [from, to] = invocation.value
      const swap = 'UPDATE registers SET value = ? WHERE key = ? AND value = ?'
      const { rowsAffected } = await db.execute(swap, [to, name, from], { timeoutMs })
      return rowsAffected === 1 ? {} : OTHER_VALUE
    }
    case 'list.append':
      await db.execute('INSERT INTO entries (list, value) VALUES (?, ?)', [name, invocation.value], { timeoutMs })
      return {}
    case 'bank.transfer':
      if (invocation.by === 'steps') return transferInSteps(db, name, invocation.value, timeoutMs)
      await transfer(db, name, invocation.value, timeoutMs)
      return {}
    default:
      return { output: await read(db, name, invocation, timeoutMs) }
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
): Promise<Outputs[keyof Outputs]> => {
  const options = { consistency: level, timeoutMs }
  const numbers = async (sql: string): Promise<readonly number[]> =>
    (await db.query(sql, [name], options)).values.map(([value]) => Number(value))
  switch (f) {
    case 'register.read':
      return (await numbers('SELECT value FROM registers WHERE key = ?'))[0] ?? null
    case 'list.read':
      return numbers('SELECT value FROM entries WHERE list = ? ORDER BY seq')
    case 'bank.read':
      return numbers('SELECT balance FROM accounts WHERE bank = ? ORDER BY account')
    case 'marks.read': {
      const { values } = await db.query('SELECT id, step FROM marks ORDER BY id, step', [], options)
      return values.map(([id, step]) => [Number(id), Number(step)] as const)
    }
    case 'bank.audit': {
      const { values } = await db.query(AUDIT, [name, name], options)
      const rows = values.map((row) => row.map(Number))
      return {
        balances: rows.flatMap(([id, , , amount]) => (id === 0 && amount !== undefined ? [amount] : [])),
        transfers: rows.flatMap(([id = 0, from = 0, to = 0, amount = 0]) =>
          id === 0 ? [] : [{ id, from, to, amount }],
        ),
      }
    }
  }
}

/** Balances and transfers of one moment; ids of transfers begin with 1. */
const AUDIT = `SELECT 0 AS id, account AS source, 0 AS target, balance AS amount FROM accounts WHERE bank = ?
  UNION ALL SELECT id, source, target, amount FROM transfers WHERE bank = ? ORDER BY 1, 2`
