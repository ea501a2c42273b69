/** The commit of an open transaction checks the data version, so a replay must have the versions that the database had. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { gunzipSync, gzipSync } from 'node:zlib'
import { createClient } from '@dbcluster/client'
import { eventually } from '@dbcluster/testkit'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { expectHistories, writeHistories } from '../suites/stored-history.js'
import { createStoredNetwork } from '../support/stored-network.js'

const network = await createStoredNetwork(1, { hasStore: true, sets: ['backup.merge_interval=1s'] })

beforeAll(async () => {
  await network.start()
  await writeHistories(network)
})
afterAll(() => network.dispose())

const filesOf = (database: string): readonly string[] =>
  readdirSync(network.store, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.includes(`/demo_${database}/`) && name.endsWith('.gz'))
    .sort()
    .map((name) => join(network.store, name))

test('an open transaction is restored after each kind of image', () => expectHistories(network.access))

test('the image of a sleeping database has the data version, and an import leaves that out', async () => {
  const image = gunzipSync(readFileSync(filesOf('while-asleep').findLast((name) => name.endsWith('.sqlite.gz')) ?? ''))
  expect(image.readInt32BE(68)).toBeGreaterThan(0)
  const client = createClient(network.access)
  await client.databases.import('unpacked', image)
  const { rows } = await (await client.database('unpacked')).query('PRAGMA application_id')
  expect(rows).toEqual([{ application_id: 0 }])
  await client.close()
})

test('a replay that loses a transaction fails the restore and the check, also if other writes follow', async () => {
  const isPacked = (name: string): boolean => name.endsWith('.pack')
  await eventually(
    'all is merged',
    () => !readdirSync(network.store, { recursive: true, encoding: 'utf8' }).some(isPacked),
  )
  for (const file of filesOf('of-import').filter((name) => !name.endsWith('.sqlite.gz'))) {
    const segment = gunzipSync(readFileSync(file)).toString('latin1')
    writeFileSync(file, gzipSync(Buffer.from(segment.replace('WHEN 0 THEN', 'WHEN 1 THEN'), 'latin1')))
  }
  const client = createClient(network.access)
  const reason = expect.stringMatching(/transaction at index \d+ was committed, but fails in the replay/)
  expect(await client.backups.check('of-import')).toMatchObject({ damaged: [{ reason }] })
  await expect(client.backups.restore('of-import', { as: 'wrong', at: new Date() })).rejects.toMatchObject({
    code: 'BACKUP_DAMAGED',
    message: reason,
  })
  await client.close()
})
