import { readdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { eventually, type HttpHelper, type TestNode } from '@dbcluster/testkit'
import { expect } from '@jest/globals'
import type { StoredNetwork } from '../support/stored-network.js'

/** All databases wake and sleep. The last node loses its disk, and gets their replicas by copy. Then all replicas serve a write. */
export const expectCopies = async ({ nodes }: StoredNetwork, http: HttpHelper): Promise<void> => {
  const { databases } = (await http.get('list')).body as { readonly databases: readonly string[] }
  const allAre = (database: string, status: string): Promise<unknown> =>
    eventually(`all replicas of ${database} are ${status}`, async () => {
      await http.post(status === 'active' ? 'wake' : 'hibernate', { database })
      const { replicas } = (await http.get(`status?database=${database}`)).body as { replicas: { status: string }[] }
      return replicas.filter((replica) => replica.status === status).length === nodes.length
    })
  const rowsOf = async (database: string): Promise<unknown> =>
    ((await http.post('query', { database, sql: 'SELECT id, quote(value), at FROM t' })).body as { rows: unknown }).rows
  for (const database of databases) for (const status of ['active', 'stopped']) await allAre(database, status)
  const before = await rowsOf('asleep')

  const emptied = nodes.at(-1) as TestNode
  await emptied.kill('SIGKILL')
  for (const name of readdirSync(emptied.dataDir))
    if (name !== 'keys') rmSync(join(emptied.dataDir, name), { recursive: true })
  await emptied.start()
  const countOf = (line: RegExp): number => nodes.flatMap(({ output }) => output.match(line) ?? []).length
  await eventually('all replicas are copied', () => countOf(/A sleeping replica was copied/g) === databases.length)
  expect(nodes.flatMap((node) => node.rqliteds())).toEqual([])

  for (const database of databases) await allAre(database, 'active')
  expect(await rowsOf('asleep')).toEqual(before)
  expect((await http.post('exec', { database: 'asleep', sql: 'INSERT INTO t (value) VALUES (1)' })).status).toBe(200)
  expect(countOf(/A replica joined/g)).toBe(0)
}
