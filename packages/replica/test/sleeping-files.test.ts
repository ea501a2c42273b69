import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { checksumOfPages, monotonicMs, type PageSums, sumPagesNow } from '@dbcluster/base'
import type { Operation, StopRecord, TransferStatus } from '@dbcluster/protocol'
import { startReplica, type TestReplica } from '@dbcluster/query/test-rqlited'
import { CREDENTIAL, createWorld, HERE, recordOf, testReader, type World } from '@dbcluster/query/test-world'
import { afterAll, beforeAll, beforeEach, describe, expect, jest, test } from '@jest/globals'
import { IN_USE } from '../src/leases/read-lease.js'
import { SleepProofs } from '../src/leases/sleep-proofs.js'

const NAME = 'app_users'
const UNSUMMED: StopRecord = { clusterId: 'c'.repeat(32), run: 3, lastIndex: 7, lastTerm: 2, voters: [] }

let sleeper: TestReplica
let sound: Buffer
let stop: StopRecord
beforeAll(async () => {
  sleeper = await startReplica()
  await sleeper.replica.client.execute([{ sql: 'CREATE TABLE t (a)' }, { sql: 'INSERT INTO t VALUES (1), (2)' }])
  await sleeper.sleep()
  sound = readFileSync(sleeper.replica.file)
  stop = { ...UNSUMMED, checksum: checksumOfPages(sumPagesNow(sleeper.replica.file) as PageSums) }
})
afterAll(() => sleeper?.stop())

/** What the others say, what the core has, and what a verification does. */
let proof: () => Promise<StopRecord | undefined>
let known: StopRecord | undefined
let verify: () => boolean
let world: World
beforeEach(async () => {
  await testReader().release(sleeper.replica.file)
  writeFileSync(sleeper.replica.file, sound)
  proof = async () => known
  known = stop
  verify = () => true
  world = createWorld({ records: [recordOf(NAME, ['nodeA', HERE, 'nodeB'])] })
  const { coordinator, replicas, gates } = world.components
  Object.assign(coordinator, {
    ask: async () => ({ mayCopy: verify() }),
    ownReplica: () => ({ awakeBecause: undefined, leaderless: false, ...(known && { stopped: known }) }),
  })
  Object.assign(replicas, { file: () => sleeper.replica.file })
  jest.spyOn(SleepProofs.prototype, 'prove').mockImplementation(() => proof())
  gates.close(NAME)
})

/** The answer, or `woken` where the database has to wake for it: the request waits at the gate. */
const ask = async (operation: Operation): Promise<unknown> => {
  const end = new AbortController()
  const woken = new Promise((resolve) => world.components.gates.onHeld(() => resolve('woken')))
  const answer = world.ask(operation, { signal: end.signal }).then((response) => {
    return response.ok ? response.result : response.error.code
  })
  return Promise.race([woken, answer]).finally(() => end.abort())
}
const about = { database: 'users', statement: { sql: 'SELECT a FROM t' } } as const
const grant = () => world.service.grant({ credential: CREDENTIAL, database: 'users', requests: 0, proven: false })
/** The last byte of the file is the value 1 of the first row, and 8 stands for 0. */
const damage = (): void => writeFileSync(sleeper.replica.file, sound.with(-1, 8))
const ROWS = { columns: ['a'], rows: [[1], [2]] }

describe('a database that sleeps', () => {
  test('has its file mended by the read that finds damage', async () => {
    damage()
    verify = () => {
      writeFileSync(sleeper.replica.file, sound)
      return true
    }
    expect(await ask({ op: 'query', ...about })).toEqual(ROWS)
  })

  test('gets its checksum before its first read', async () => {
    known = UNSUMMED
    verify = () => {
      known = stop
      return true
    }
    expect(await grant()).toMatchObject({ file: { checksum: stop.checksum } })
  })

  test('that can get no checksum is verified once, and read without one', async () => {
    known = UNSUMMED
    expect(await ask({ op: 'query', ...about })).toEqual(ROWS)
    verify = () => false
    expect(await ask({ op: 'query', ...about })).toEqual(ROWS)
  })

  test('is read the short way under a standing lease, without a proof, until it wakes', async () => {
    known = { ...stop, voters: [{ id: `${HERE}.1`, address: '' }] }
    let proofs = 0
    proof = async () => {
      proofs += 1
      return known
    }
    for (let reads = 0; reads < IN_USE.reads; reads += 1) await ask({ op: 'query', ...about })
    const shortWay = jest.spyOn(world.components.reader, 'readNow')
    expect([await ask({ op: 'query', ...about }), proofs, shortWay.mock.calls.length]).toEqual([ROWS, IN_USE.reads, 1])
    expect([await ask({ op: 'query', ...about, consistency: 'strong' }), proofs]).toEqual([ROWS, IN_USE.reads + 1])
    known = undefined
    expect(await ask({ op: 'query', ...about })).toBe('woken')
  })

  test('is read from the file of the stopped replica, whatever only reads', async () => {
    for (const consistency of ['none', 'weak', 'linearizable', 'strong'] as const)
      expect(await ask({ op: 'query', ...about, consistency })).toEqual(ROWS)
    expect(await ask({ op: 'execute', ...about })).toMatchObject(ROWS)
    const batch = await ask({
      op: 'batch',
      database: 'users',
      statements: [about.statement, { sql: 'SELECT b FROM t' }],
    })
    expect(batch).toMatchObject({ results: [ROWS, { error: { code: 'SQL_ERROR', statement_index: 1 } }] })
    expect(await ask({ op: 'schema', database: 'users' })).toMatchObject({ tables: [{ name: 't', columns: ['a'] }] })
    expect(await ask({ op: 'query', database: 'users', statement: { sql: 'SELECT b FROM t' } })).toBe('SQL_ERROR')
  })

  test('is read as soon as its replica here has stopped, at the level `none` too', async () => {
    known = undefined
    proof = async () => {
      known = stop
      return stop
    }
    expect(await ask({ op: 'query', ...about, consistency: 'none' })).toEqual(ROWS)
  })

  test('tells when it was last read', async () => {
    await ask({ op: 'query', ...about })
    const { lastOperation, inFlight } = world.components.gates.of(NAME)
    expect({ lastOperation, inFlight }).toEqual({ lastOperation: 'query', inFlight: 0 })
  })

  test('is exported from that file, and can be copied by the node itself', async () => {
    const { transfer } = (await ask({ op: 'export', database: 'users', format: 'sqlite' })) as TransferStatus
    let status: TransferStatus
    do status = await world.result<TransferStatus>({ op: 'transfer', transfer })
    while (status.bytes === null)
    const { bytes } = await world.result<{ readonly bytes: Uint8Array }>({ op: 'readPart', transfer, at: 0 })
    expect(Buffer.from(bytes).toString('latin1')).toMatch(/^SQLite format 3\0/)
    await world.result({ op: 'endTransfer', transfer })
    expect(world.components.gates.isClosed(NAME)).toBe(true)
    const how = { to: `${sleeper.replica.file}.copy`, signal: new AbortController().signal }
    expect(await world.service.copyWhole(NAME, how)).toEqual({
      asleepSinceRun: expect.any(Number),
      position: { index: expect.any(Number), recovery: 0 },
    })
    expect(existsSync(how.to)).toBe(true)
    expect(await world.service.dataVersionHere(NAME)).toBe(readFileSync(sleeper.replica.file).readInt32BE(68))
    expect(world.components.gates.isClosed(NAME)).toBe(true)
  })

  test('wakes for a write, but not for a transaction that only reads', async () => {
    expect(await ask({ op: 'execute', database: 'users', statement: { sql: 'DELETE FROM t' } })).toBe('woken')
    const statements = [{ sql: 'SELECT ? AS text', args: ['\0'] }]
    expect(await ask({ op: 'transaction', database: 'users', statements })).toMatchObject({
      results: [{ rows: [['\0']] }],
    })
  })
})

describe('a read wakes the database', () => {
  const wakes = (): Promise<void> => expect(ask({ op: 'query', ...about })).resolves.toBe('woken')

  test('when no majority says that it sleeps; one of the level `none` asks nobody', async () => {
    proof = async () => undefined
    expect(await ask({ op: 'query', ...about, consistency: 'none' })).toEqual(ROWS)
    await wakes()
  })

  test('when the replica here had not applied everything', async () => {
    known = undefined
    await wakes()
  })

  test('when its file stays damaged', async () => {
    damage()
    await wakes()
  })

  test.each([
    ['fails its verification', () => (verify = () => false)],
    ['is empty', () => writeFileSync(sleeper.replica.file, '')],
    ['is cut', () => writeFileSync(sleeper.replica.file, sound.subarray(0, -1))],
  ])('when a file without a checksum %s', async (_, harm) => {
    known = UNSUMMED
    harm()
    await wakes()
  })

  test('that begins to wake while it is read', async () => {
    proof = async () => {
      const before = known
      known = undefined
      return before
    }
    await wakes()
  })
})

describe('another process of the node', () => {
  test('may read the file for a moment, while the database sleeps on', async () => {
    const granted = await grant()
    expect(granted).toMatchObject({ file: { path: sleeper.replica.file, run: 'asleep in 3' }, term: 2 })
    expect((granted?.untilMs ?? Number.POSITIVE_INFINITY) - monotonicMs()).toBeLessThanOrEqual(100)
    expect(world.components.gates.isClosed(NAME)).toBe(true)
  })

  test('may not when the database wakes meanwhile, or when no majority says that it sleeps', async () => {
    proof = async () => {
      known = undefined
      return stop
    }
    expect(await grant()).toBeUndefined()
    known = stop
    proof = async () => undefined
    expect(await grant()).toBeUndefined()
  })

  test('may not when its file is of another stop', async () => {
    known = { ...stop, checksum: 1 }
    expect(await grant()).toBeUndefined()
  })
})

test('a file that is about to be replaced is let go, and what was read of it is void', async () => {
  let told: (() => void) | undefined
  proof = () =>
    new Promise((resolve) => {
      told = () => resolve(known)
    })
  const answer = ask({ op: 'query', ...about })
  while (told === undefined) await new Promise(setImmediate)
  const released = world.service.releaseFile(sleeper.replica.file)
  told()
  await released
  expect(await answer).toBe('woken')
})
