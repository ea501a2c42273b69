/** Requests of an open transaction time out on their way, or during the commit (invariants I11 and I15). */
import {
  DbClusterError,
  type ForwardRequest,
  type InteractResult,
  type Operation,
  type RowsResult,
} from '@dbcluster/protocol'
import type { RqliteClient } from '@dbcluster/rqlite'
import { afterAll, beforeAll, beforeEach, describe, expect, jest, test } from '@jest/globals'
import { startReplica, type TestReplica } from './support/rqlited.js'
import { createWorld, recordOf, type World } from './support/world.js'

type Interact = Extract<Operation, { readonly op: 'interact' }>

const database = 'users'
const DEBIT = { sql: "UPDATE accounts SET amount = amount - 30 WHERE owner = 'ann'" }
const CREDIT = { sql: "UPDATE accounts SET amount = amount + 30 WHERE owner = 'bob'" }
const [ABSENT, WHOLE] = [
  [100, 0],
  [70, 30],
]

let rqlited: TestReplica
let leader: World
/** A node without a replica. */
let entry: World
/** Decides what happens to the next forwarded requests. */
let onTheWay: (operation: Interact, deliver: () => Promise<unknown>) => Promise<unknown>

beforeAll(async () => {
  rqlited = await startReplica()
  const records = [
    recordOf('app_users'),
    { ...recordOf('app_other'), decree: { ...recordOf('app_other').decree, clusterId: 'd'.repeat(32) } },
  ]
  leader = createWorld({ replicas: { app_users: rqlited.replica }, records })
  entry = createWorld({
    records: [recordOf('app_users', ['nodeA'])],
    answer: (_, message) => {
      const { operation } = (message as ForwardRequest).request
      return onTheWay(operation as Interact, () => leader.ask(operation, { hops: 1 }))
    },
  })
  await execute('CREATE TABLE accounts (owner TEXT PRIMARY KEY, amount INTEGER)')
  await execute('CREATE TABLE cards (owner REFERENCES accounts DEFERRABLE INITIALLY DEFERRED)')
})
afterAll(async () => {
  await leader.service.drain()
  await rqlited.stop()
})
beforeEach(async () => {
  jest.restoreAllMocks()
  onTheWay = (_, deliver) => deliver()
  await execute("REPLACE INTO accounts VALUES ('ann', 100), ('bob', 0)")
})

const execute = (sql: string) => leader.result({ op: 'execute', database, statement: { sql } })
const amounts = async () => {
  const statement = { sql: 'SELECT amount FROM accounts ORDER BY owner' }
  return (await leader.result<RowsResult>({ op: 'query', database, statement })).rows.flat()
}
const step = (given: Partial<Interact>): Interact => ({ op: 'interact', database, statements: [], ...given })
const send = (given: Partial<Interact>) => entry.result<InteractResult>(step(given))
const debit = async (): Promise<string> => (await send({ statements: [DEBIT] })).transaction ?? ''
const outcomeOf = async (transaction: string, node = entry, name = database): Promise<string> =>
  (await node.result<{ outcome: string }>({ op: 'outcome', database: name, transaction })).outcome

/** The first forwarded request that matches times out. @returns how to deliver it late */
const delay = (matches: (operation: Interact) => boolean, code: 'TIMEOUT' | 'OUTCOME_UNKNOWN' = 'TIMEOUT') => {
  let late: (() => Promise<unknown>) | undefined
  onTheWay = (operation, deliver) => {
    if (late !== undefined || !matches(operation)) return deliver()
    late = deliver
    throw new DbClusterError(code, 'no answer')
  }
  return () => late?.()
}
const hasStatements = ({ statements }: Interact): boolean => statements.length > 0
const commits = ({ end }: Interact): boolean => end === 'commit'

describe('a request with statements and a commit', () => {
  test('fails with TIMEOUT if its statements are lost, and commits nothing when they arrive late', async () => {
    const transaction = await debit()
    const deliver = delay(hasStatements)
    await expect(send({ transaction, statements: [CREDIT], end: 'commit' })).rejects.toMatchObject({ code: 'TIMEOUT' })
    await deliver()
    expect(await amounts()).toEqual(ABSENT)
    await send({ transaction, end: 'rollback' })
  })

  test.each([
    ['commit', WHOLE, 'committed'],
    ['rollback', ABSENT, 'rolled_back'],
  ] as const)('is whole or absent if an empty %s follows its unknown outcome', async (end, expected, outcome) => {
    const transaction = await debit()
    const deliver = delay(commits)
    const commit = send({ transaction, statements: [CREDIT], end: 'commit' })
    await expect(commit).rejects.toMatchObject({ code: 'OUTCOME_UNKNOWN' })
    expect(await send({ transaction, end })).toEqual({ results: [] })
    expect(await deliver()).toMatchObject({ ok: end === 'commit' })
    expect([await amounts(), await outcomeOf(transaction)]).toEqual([expected, outcome])
  })

  test('runs once if it arrives twice at the same time', async () => {
    const request = step({ transaction: await debit(), statements: [CREDIT], end: 'commit' })
    expect(await Promise.all([leader.ask(request), leader.ask(request)])).toMatchObject([
      { ok: true },
      { error: { details: { fate: 'committed' } } },
    ])
    expect(await amounts()).toEqual(WHOLE)
  })

  test('commits when it arrives late, whatever was asked meanwhile', async () => {
    const transaction = await debit()
    const deliver = delay(commits)
    await send({ transaction, statements: [CREDIT], end: 'commit' }).catch(() => undefined)
    expect([await outcomeOf(transaction), await outcomeOf(transaction, leader)]).toEqual(['open', 'open'])
    await deliver()
    expect([await amounts(), await outcomeOf(transaction)]).toEqual([WHOLE, 'committed'])
    expect(await send({ transaction, end: 'commit' })).toEqual({ results: [] })
  })

  test('stays open after a failed commit, which has the index after the statements', async () => {
    const first = await debit()
    const statements = [CREDIT, { sql: "INSERT INTO cards VALUES ('eve')" }]
    const { transaction = '', ...failed } = await send({ transaction: first, statements, end: 'commit' })
    expect(failed).toMatchObject({
      results: [{}, {}],
      failure: { code: 'SQLITE_CONSTRAINT_FOREIGNKEY', statement_index: 2 },
    })
    await expect(send({ transaction: first, end: 'commit' })).rejects.toMatchObject({ details: { fate: 'renamed' } })
    await send({ transaction, statements: [{ sql: 'DELETE FROM cards' }], end: 'commit' })
    expect(await amounts()).toEqual(WHOLE)
  })
})

describe('a request without a commit', () => {
  test.each([{}, { end: 'rollback' as const }])('times out with TIMEOUT: %j', async (end) => {
    delay(hasStatements)
    await expect(send({ statements: [DEBIT], ...end })).rejects.toMatchObject({ code: 'TIMEOUT' })
  })

  test('is sent again after a lost connection, and runs once', async () => {
    const first = await debit()
    const deliver = delay(hasStatements, 'OUTCOME_UNKNOWN')
    const { transaction = '' } = await send({ transaction: first, statements: [CREDIT] })
    expect(await deliver()).toMatchObject({ error: { code: 'TRANSACTION_NOT_FOUND' } })
    await send({ transaction, end: 'commit' })
    expect(await amounts()).toEqual(WHOLE)
  })
})

describe('a commit whose request ends while rqlited applies it', () => {
  /** @returns its name, and how to go on: with the response of rqlited, or without it */
  const commitInVain = async () => {
    const transaction = await debit()
    const { client } = rqlited.replica
    const real = client.execute.bind(client)
    const caller = new AbortController()
    let goOn: (isLost: boolean) => void = () => undefined
    jest.spyOn(client, 'execute').mockImplementation(async (...given: Parameters<RqliteClient['execute']>) => {
      const results = await real(...given)
      if (!JSON.stringify(given[0]).includes('amount + 30')) return results
      return new Promise((resolve, reject) => {
        const lose = (): void => reject(new DbClusterError('TIMEOUT', 'no answer', { details: { outcome: 'unknown' } }))
        goOn = (isLost) => (isLost ? lose() : resolve(results))
        given[1]?.signal?.addEventListener('abort', lose)
        caller.abort()
      })
    })
    const commit = leader.result(step({ transaction, statements: [CREDIT], end: 'commit' }), { signal: caller.signal })
    await expect(commit).rejects.toMatchObject({ code: 'OUTCOME_UNKNOWN' })
    return { transaction, goOn: (isLost: boolean) => goOn(isLost) }
  }

  test('goes on, and later requests learn that it has committed', async () => {
    const { transaction, goOn } = await commitInVain()
    await expect(send({ transaction, end: 'rollback' })).rejects.toMatchObject({ code: 'OUTCOME_UNKNOWN' })
    const asked = Promise.all([outcomeOf(transaction), send({ transaction, end: 'commit' })])
    goOn(false)
    expect([await asked, await amounts()]).toEqual([['committed', { results: [] }], WHOLE])
  })

  test('stays unknown if rqlited never answers', async () => {
    const { transaction, goOn } = await commitInVain()
    goOn(true)
    await expect(send({ transaction, end: 'commit' })).rejects.toMatchObject({ code: 'OUTCOME_UNKNOWN' })
    expect([await outcomeOf(transaction), await amounts()]).toEqual(['unknown', WHOLE])
  })
})

describe('the question for the outcome', () => {
  test('leaves an open transaction as it is, and knows all its names', async () => {
    const first = await debit()
    expect(await outcomeOf(first)).toBe('open')
    const { transaction = '' } = await send({ transaction: first, statements: [CREDIT] })
    expect([await outcomeOf(first), await amounts()]).toEqual(['open', ABSENT])
    await send({ transaction, end: 'commit' })
    expect([await outcomeOf(first), await outcomeOf(transaction)]).toEqual(['committed', 'committed'])
    expect(await outcomeOf(transaction, leader, 'other')).toBe('unknown')
  })

  test('is answered by a node that has led earlier, also beside a node that is down', async () => {
    const transaction = await debit()
    await send({ transaction, end: 'commit' })
    const node = createWorld({
      records: [recordOf('app_users', ['nodeDown', 'nodeNew', 'nodeOld'])],
      answer: (peerId, message) => {
        if (peerId === 'nodeDown') return new Promise(() => undefined)
        const asked = peerId === 'nodeOld' ? leader : createWorld({ records: [recordOf('app_users')] })
        return asked.ask((message as ForwardRequest).request.operation, { hops: 1 })
      },
    })
    expect(await outcomeOf(transaction, node)).toBe('committed')
  })

  test('is unknown for a name that no node has', async () => {
    expect(await outcomeOf('f'.repeat(32))).toBe('unknown')
  })
})
