import { describe, expect, test } from '@jest/globals'
import { type Database, type Kind, Uncommitted, Workload } from '../src/application/workload.js'

const ISSUES = 100
const failure = (code: string): Error => Object.assign(new Error(code), { code })

/** Sends one request that ends with this error. Each server then reports the new comments and replies in `found`. */
const faultsAfter = async (kind: Kind, error: Error | undefined, found: readonly (readonly number[])[]) => {
  const respond = () => (error === undefined ? Promise.resolve() : Promise.reject(error))
  const database: Database = {
    one: () => respond().then(() => 1),
    transaction: respond,
    texts: async () => found.map(([comments = 0, replies]) => `${3 * ISSUES + comments} ${replies}`),
  }
  const workload = new Workload({ issues: ISSUES, tables: 3 }, 'plain')
  await workload.send(kind, database)
  return (await workload.check([database])).faults
}

describe('the check of the rows', () => {
  test.each<[string, Kind, Error | undefined, readonly string[]]>([
    ['an acknowledged insert', 'insert', undefined, ['1,0']],
    ['an acknowledged update', 'update', undefined, ['0,1']],
    ['an acknowledged transaction', 'transaction', undefined, ['1,1']],
    ['a refused insert', 'insert', failure('DATABASE_WAKING'), ['0,0']],
    ['an insert with an unknown outcome', 'insert', failure('OUTCOME_UNKNOWN'), ['0,0', '1,0']],
    ['an update whose connection ended', 'update', failure('ECONNRESET'), ['0,0', '0,1']],
    ['a commit with an unknown outcome', 'transaction', failure('OUTCOME_UNKNOWN'), ['0,0', '1,1']],
    ['a transaction without a commit', 'transaction', new Uncommitted(failure('ECONNRESET')), ['0,0']],
  ])('allows only the possible rows after %s', async (_, kind, error, possible) => {
    const allowed: string[] = []
    for (const found of [0, 1, 2].flatMap((comments) => [0, 1, 2].map((replies) => [comments, replies])))
      if ((await faultsAfter(kind, error, [found])).length === 0) allowed.push(String(found))
    expect(allowed).toEqual(possible)
  })

  test('finds a write that only one server lacks', async () => {
    const [whole, lacking] = [
      [1, 0],
      [0, 0],
    ]
    expect(await faultsAfter('insert', undefined, [whole, lacking])).toEqual([
      expect.stringContaining('database 1 has 0 new comments'),
    ])
  })
})
