import { createSqlPlanner } from '@dbcluster/sql'
import { expect, test } from '@jest/globals'
import { answerPipeline, readPipeline, SocketSession, SqlStream } from '../src/index.js'
import { OPEN_SOCKET, SqliteExecutor } from './support/sqlite-executor.js'

const planner = createSqlPlanner()
const LARGE = { sql: 'SELECT zeroblob(10000000)' }
const TOO_LARGE = 'RESULT_TOO_LARGE'

test('a pipeline runs nothing more when its results have used up the budget, and the next request has a new one', async () => {
  const executor = new SqliteExecutor()
  const stream = new SqlStream({ executor, planner })
  const send = async (count: number): Promise<readonly string[]> => {
    const { requests } = readPipeline({ requests: Array(count).fill({ type: 'execute', stmt: LARGE }) })
    const { results } = (await answerPipeline(stream, requests)) as { results: { error?: { code: string } }[] }
    return results.map(({ error }) => error?.code ?? 'ok')
  }
  expect(await send(4)).toEqual(['ok', 'ok', TOO_LARGE, TOO_LARGE])
  expect(executor.requests).toHaveLength(2)
  expect(await send(1)).toEqual(['ok'])
})

const openSocket = () => {
  const executor = new SqliteExecutor()
  const codes = new Map<number, string>()
  const held = { bytes: 0 }
  const session = new SocketSession(
    {
      planner,
      executorFor: () => executor,
      ...OPEN_SOCKET,
      send: (text) => {
        const { request_id: id, error } = JSON.parse(text)
        codes.set(id, error?.code ?? 'ok')
      },
      hold: (bytes) => {
        held.bytes += bytes
        return () => {
          held.bytes -= bytes
        }
      },
    },
    'key',
  )
  let lastId = 0
  const send = async (request: object): Promise<string | undefined> => {
    lastId += 1
    const id = lastId
    await session.receive(JSON.stringify({ type: 'request', request_id: id, request }))
    return codes.get(id)
  }
  const openCursor = (id: number, ...stmts: readonly object[]) => {
    void send({ type: 'open_stream', stream_id: id })
    return send({
      type: 'open_cursor',
      stream_id: id,
      cursor_id: id,
      batch: { steps: stmts.map((stmt) => ({ stmt })) },
    })
  }
  return { executor, session, held, send, openCursor }
}

test('the cursors of a socket share one budget, also when they are opened at once, until they are closed', async () => {
  const { session, held, send, openCursor } = openSocket()
  expect(await Promise.all([1, 2, 3, 4].map((id) => openCursor(id, LARGE)))).toEqual(['ok', 'ok', TOO_LARGE, TOO_LARGE])
  await send({ type: 'close_cursor', cursor_id: 1 })
  expect(await send({ type: 'execute', stream_id: 1, stmt: LARGE })).toBe('ok')
  expect(await openCursor(5, LARGE)).toBe('ok')
  expect(held.bytes).toBeGreaterThan(20_000_000)
  await session.close()
  expect(held.bytes).toBe(0)
})

test('of many reads that a socket sends at once, few are run only to be dropped', async () => {
  const { executor, openCursor } = openSocket()
  await Promise.all(Array.from({ length: 30 }, (_, id) => openCursor(id, LARGE)))
  expect(executor.requests.length).toBeLessThanOrEqual(10)
})

test('a transaction whose rows were dropped cannot be committed', async () => {
  const { executor, send, openCursor } = openSocket()
  const run = (sql: string) => executor.run({ sql, args: [], isRead: sql.startsWith('SELECT') })
  run('CREATE TABLE t (a)')
  const steps = [{ sql: 'BEGIN' }, { sql: 'INSERT INTO t VALUES (1)' }, LARGE]
  // Two other results arrive while this one is on its way.
  const interact = executor.interact.bind(executor)
  executor.interact = async (interaction) => {
    if (interaction.end === undefined) await Promise.all([openCursor(1, LARGE), openCursor(2, LARGE)])
    return interact(interaction)
  }
  expect(await openCursor(3, ...steps)).toBe('OVERLOADED')
  expect(await send({ type: 'execute', stream_id: 3, stmt: { sql: 'COMMIT' } })).toBe('TRANSACTION_CLOSED')
  expect(run('SELECT a FROM t')).toMatchObject({ rows: [] })
})
