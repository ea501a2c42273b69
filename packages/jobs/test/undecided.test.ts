import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { CallerRequest } from '@dbcluster/coordinator'
import { DbClusterError, type TransferStatus } from '@dbcluster/protocol'
import { createWorld, recordOf } from '@dbcluster/query/test-world'
import { expect, test } from '@jest/globals'

const database = 'users'
const record = recordOf('app_users')

test.each(['OUTCOME_UNKNOWN', 'DATABASE_PROTECTED'] as const)(
  'the deletion of a protected database gets the answer of the coordinator: %s',
  async (code) => {
    const entries = [{ key: 'protected', value: true as const, actor: 'a', count: 1 }]
    const world = createWorld({ records: [{ ...record, settings: { origin: 1, entries, clock: { a: 1 } } }] })
    Object.assign(world.components.coordinator, { ask: () => Promise.reject(new DbClusterError(code, 'a reason')) })
    expect(await world.ask({ op: 'delete', database })).toMatchObject({ error: { code } })
    await world.service.close()
  },
)

test('an import whose node stops during the vote names the work that is left', async () => {
  const optional = { jobsDirectory: mkdtempSync(join(tmpdir(), 'dbcluster-jobs-')) }
  const [first, next] = [createWorld({ optional }), createWorld({ optional })]
  const closed = new Promise((resolve) => {
    const ask = async (request: CallerRequest): Promise<object> => {
      if (request.kind !== 'seed') return {}
      next.records.set(record.name, { ...record, decree: { ...record.decree, seed: request.seed } })
      resolve(first.service.close())
      throw new DbClusterError('OUTCOME_UNKNOWN', 'the node stops')
    }
    Object.assign(first.components.coordinator, { ask })
  })
  const { transfer } = await first.result<TransferStatus>({ op: 'import', database })
  const sql = 'CREATE TABLE t (a); CREATE INDEX i ON t (round(a, 2)); INSERT INTO t VALUES (1.005);'
  await first.result({ op: 'writePart', transfer, at: 0, bytes: Buffer.from(sql) })
  await closed
  await next.service.loadJobs()
  let status: TransferStatus
  do status = await next.result({ op: 'transfer', transfer })
  while (status.phase !== 'done')
  await next.service.close()
  rmSync(optional.jobsDirectory, { recursive: true })
  expect(status).toMatchObject({ rows: 1, notes: [expect.stringContaining('REINDEX main."i"')] })
})
