/** The tools of the mode `branch`, against nodes that are a function. */
import { DbClusterError } from '@dbcluster/protocol'
import { expect, test } from '@jest/globals'
import type { Call } from '../src/mcp/call.js'
import { createTools } from '../src/mcp/tools.js'

test("the original's name never leads a conversation to the branch of another", async () => {
  const originals = new Map<string, string>()
  const used: string[] = []
  const call = {
    job: async ({ database, as, expiresAtMs }: Record<'database' | 'as' | 'expiresAtMs', string>) => {
      expect(expiresAtMs).toBeLessThan(120_000)
      originals.set(as, database)
    },
    ask: async ({ op, database }: Record<'op' | 'database', string>) => {
      if (op === 'whoami') return { time: new Date(0).toISOString() }
      if (op === 'list') return { databases: [...originals.keys()] }
      if (op === 'settings') return { labels: { branch_of: originals.get(database) } }
      used.push(database)
      if (op === 'schema') return { tables: [] }
      if (used.length === 2) throw new DbClusterError('SQL_ERROR', 'no such table')
      return { results: [] }
    },
  } as unknown as Call
  const tools = createTools({ mode: 'branch', maxRows: 1, branchLifeMs: 60_000, maxBranches: 9 }, 'key')
  const run = (name: string, input: object) => tools.find(({ listing }) => listing.name === name)?.run(call, input)
  const write = async (database = '') => (await run('write', { database, queries: ['DELETE FROM t'] }))?.branch?.name

  const [first, failed] = [await write('shop'), await write('shop')]
  await run('schema', { database: 'shop' })
  await write(first)
  expect([first, failed]).toEqual([...originals.keys()])
  expect(used).toEqual([first, failed, 'shop', first])
})
