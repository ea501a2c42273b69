import { EventEmitter, once } from 'node:events'
import type { CallerRequest } from '@dbcluster/coordinator'
import { DbClusterError, type Operation, type TransferStatus } from '@dbcluster/protocol'
import { startReplica, type TestReplica } from '@dbcluster/query/test-rqlited'
import { createWorld, recordOf, type World } from '@dbcluster/query/test-world'
import { afterAll, beforeAll, beforeEach, describe, expect, test } from '@jest/globals'

const database = 'users'
const CREATE = { sql: 'CREATE TABLE late (a)' }
const INSERT = { sql: 'INSERT INTO late VALUES (1)' }
const EMPTY = recordOf('app_users')
/** Each way to create a table. */
const CREATIONS: readonly Operation[] = [
  { op: 'execute', database, statement: CREATE },
  { op: 'execute', database, statement: { sql: 'CREATE VIEW late AS SELECT 1' } },
  { op: 'execute', database, statement: { sql: 'CREATE VIRTUAL TABLE late USING fts5(a)' } },
  { op: 'batch', database, statements: [CREATE, INSERT] },
  { op: 'batch', database, statements: [CREATE, { sql: `${INSERT.sql} RETURNING a` }] },
  { op: 'transaction', database, statements: [CREATE, INSERT] },
  { op: 'transaction', database, statements: [CREATE, INSERT], foreignKeys: false },
  { op: 'interact', database, statements: [CREATE, INSERT], end: 'commit' },
]

describe('an import without replace, onto a database without tables', () => {
  const asked = new EventEmitter()
  let rqlited: TestReplica
  let onto: World
  let kinds: string[]
  /** What happens while the replicas load the file, and after the seal. An error is that of the seed. */
  let steps: { loading?(): Promise<unknown>; sealed?(): Promise<unknown> }

  const setSuccessor = (deleted: boolean, more = {}): void => {
    const decree = { ...EMPTY.decree, generation: 2, replaces: 1, ifEmpty: true, ...more } as const
    onto.records.set('app_users.next', { ...recordOf('app_users.next'), established: false, deleted, decree })
  }

  beforeAll(async () => {
    rqlited = await startReplica()
    onto = createWorld({ replicas: { app_users: rqlited.replica } })
    const { coordinator } = onto.components
    const { ask } = coordinator
    const intercepted = async (request: CallerRequest): Promise<unknown> => {
      kinds.push(request.kind)
      if (request.kind === 'seed') {
        if (request.ifEmpty) await once(asked, 'sealed')
        await steps.sealed?.()
      }
      if (request.kind === 'cancelSeed')
        asked.emit('error', new DbClusterError('CANCELLED', 'the caller cancelled that'))
      if (request.kind !== 'sealSeed') return ask(request)
      if (request.sealed === 2) {
        asked.emit('sealed')
        return {}
      }
      setSuccessor(false)
      await steps.loading?.()
      return { due: { record: EMPTY, generation: 2 } }
    }
    Object.assign(coordinator, { ask: intercepted })
  })
  afterAll(async () => {
    await onto.service.close()
    await rqlited.stop()
  })
  beforeEach(async () => {
    kinds = []
    steps = {}
    onto.records.clear()
    onto.records.set('app_users', EMPTY)
    const reset = ['DROP TABLE IF EXISTS late', 'DROP TABLE IF EXISTS _dbcluster_seal', 'PRAGMA user_version=7']
    await rqlited.replica.client.execute(reset.map((sql) => ({ sql })))
  })

  const upload = async (): Promise<string> => {
    const { transfer } = await onto.result<TransferStatus>({ op: 'import', database })
    await onto.result({ op: 'writePart', transfer, at: 0, bytes: Buffer.from('CREATE TABLE t (a);') })
    return transfer
  }

  const runImport = async (): Promise<void> => {
    const transfer = await upload()
    try {
      for (let phase = ''; phase !== 'done'; )
        ({ phase } = await onto.result<TransferStatus>({ op: 'transfer', transfer }))
    } finally {
      await onto.result({ op: 'endTransfer', transfer })
    }
  }

  /** The router retries the requests until their time is over. */
  const expectSealed = async (): Promise<void> => {
    const responses = await Promise.all(CREATIONS.map((operation) => onto.ask(operation, { timeoutMs: 500 })))
    expect(responses.filter(({ ok }) => ok)).toEqual([])
    expect(await onto.result({ op: 'schema', database })).toEqual({ tables: [] })
  }

  test('an import below level 4 has left a final seal, which still lets nobody create a table', async () => {
    await rqlited.replica.client.execute([{ sql: 'PRAGMA user_version = -1684169587' }])
    await expectSealed()
  })

  test('lets nobody create a table after its check', async () => {
    await runImport()
    await expectSealed()
    expect(kinds).toEqual(['seed', 'sealSeed', 'sealSeed'])
  })

  test('changes nothing if it fails after the seal', async () => {
    steps.sealed = () => Promise.reject(new DbClusterError('INSUFFICIENT_NODES', 'a node is down'))
    await expect(runImport()).rejects.toMatchObject({ code: 'INSUFFICIENT_NODES' })
    expect(kinds).not.toContain('delete')
    setSuccessor(true)
    const statement = { sql: 'SELECT (SELECT count(*) FROM sqlite_schema), user_version FROM pragma_user_version' }
    const rows = [[0, 7]]
    expect(await onto.result({ op: 'query', database, statement })).toMatchObject({ rows })
    const statements = [statement, CREATE, { sql: 'DROP TABLE late' }]
    expect(await onto.result({ op: 'batch', database, statements })).toHaveProperty('results.0.rows', rows)
    for (const operation of CREATIONS) {
      await onto.result(operation)
      const sql = `DROP ${JSON.stringify(operation).includes('VIEW') ? 'VIEW' : 'TABLE'} late`
      await onto.result({ op: 'execute', database, statement: { sql } })
    }
  })

  test('keeps the replaced cluster sealed on a node that knows only of a later failure', async () => {
    await runImport()
    setSuccessor(true, { generation: 3, replaces: 2 })
    await expectSealed()
  })

  test('is the only way to seal a database', async () => {
    const statement = { sql: 'PRAGMA dbcluster_seal = 2' }
    expect(await onto.ask({ op: 'execute', database, statement }, { timeoutMs: 200 })).toMatchObject({ ok: false })
    await onto.result({ op: 'execute', database, statement: CREATE })
  })

  test('withdraws its file when the caller ends it while the replicas wait', async () => {
    steps.loading = () => new Promise(() => asked.emit('loading'))
    const [, transfer] = await Promise.all([once(asked, 'loading'), upload()])
    await onto.result({ op: 'endTransfer', transfer })
    expect(kinds).toEqual(['seed', 'sealSeed', 'cancelSeed'])
  })

  test.each([
    ['replaces it while it is empty', [], 'done'],
    ['fails if it has a table, and leaves it usable', [CREATE], 'CONFLICT'],
  ])('checks a database that a request has created in the last moment, and %s', async (_, statements, end) => {
    onto.records.clear()
    steps.loading = () => onto.result({ op: 'batch', database, statements: [{ sql: 'SELECT 1' }, ...statements] })
    expect(
      await runImport().then(
        () => 'done',
        ({ code }) => code,
      ),
    ).toBe(end)
    if (end !== 'done')
      await onto.result({ op: 'transaction', database, statements: [{ sql: 'DROP TABLE late' }, CREATE] })
  })
})
