import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { chooseDatabases } from '../src/connection/backup-line.js'
import { findDatabaseName } from '../src/connection/database-name.js'

let home = ''
beforeAll(() => {
  home = mkdtempSync(join(tmpdir(), 'dbcluster-names-'))
})
afterAll(() => rmSync(home, { recursive: true }))

test('operators name a database with its app', async () => {
  const find = (given: string) => findDatabaseName(join(home, 'server/data'), given)
  expect(await find('shop_orders_2025')).toEqual({ app: 'shop', database: 'orders_2025' })
  await expect(find('orders')).rejects.toMatchObject({ code: 'INVALID_NAME' })
})

test('in a cluster of `npm start` the app may be left out', async () => {
  writeFileSync(join(home, 'dev.json'), JSON.stringify({ version: 1, app: 'demo', nodes: [] }))
  const find = (given: string) => findDatabaseName(join(home, 'node1'), given)
  expect(await find('orders')).toEqual({ app: 'demo', database: 'orders' })
  expect(await find('demo_orders')).toEqual({ app: 'demo', database: 'orders' })
  expect(await find('orders_2025')).toEqual({ app: 'demo', database: 'orders_2025' })
})

test('a listed database keeps its app, also in a cluster of `npm start`', async () => {
  writeFileSync(join(home, 'dev.json'), JSON.stringify({ version: 1, app: 'demo', nodes: [] }))
  const line = { findName: (given: string) => findDatabaseName(join(home, 'node1'), given), nameOf: String }
  const chosen = await chooseDatabases(line as never, [], async () => [{ database: 'other_b' }] as never)
  expect(chosen).toEqual([{ name: 'other_b', app: 'other', database: 'b' }])
})
