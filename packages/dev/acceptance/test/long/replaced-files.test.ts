import { valuesOf } from '@dbcluster/protocol'
import { FileReader } from '@dbcluster/reader'
import { readerProgram } from '@dbcluster/reader/test-program'
import {
  type BareCluster,
  type BareMember,
  bareBinary,
  barePorts,
  eventually,
  startBareCluster,
} from '@dbcluster/testkit'
import { afterAll, beforeAll, beforeEach, describe, expect, test } from '@jest/globals'

const LIMITS = { rowsMax: 10, bytesMax: 10_000 }
const NEVER = new AbortController().signal
/** The first is read in this process, the other one in a reader process. Each keeps its file open. */
const READS = ['SELECT n FROM newest WHERE id = 1', 'SELECT max(n) FROM newest, json_each(json_array(1, 2, 3))']

let cluster: BareCluster
let reader: FileReader
let leader: BareMember
let follower: BareMember
let written = 0

beforeAll(async () => {
  cluster = await startBareCluster(await bareBinary(), await barePorts())
  reader = new FileReader({ program: readerProgram(), processesMax: 2 })
  leader = await cluster.leader()
  follower = cluster.members.find((member) => member !== leader) as BareMember
  await write('CREATE TABLE newest (id INTEGER PRIMARY KEY, n INTEGER)')
  await write('INSERT INTO newest VALUES (1, 0)')
})

afterAll(async () => {
  await reader?.close()
  await cluster?.stop()
})

const write = async (sql: string): Promise<void> => {
  const results = await leader.client.execute([{ sql }])
  expect(results.flatMap(({ error }) => error ?? [])).toEqual([])
}

const writeNext = async (): Promise<void> => {
  written += 1
  await write(`UPDATE newest SET n = ${written}`)
}

/** What each way of reading finds in the file of a member. */
const read = (member: BareMember): Promise<readonly unknown[]> =>
  Promise.all(
    READS.map(async (sql) => {
      const file = { path: member.databasePath, run: `${member.pid}` }
      const result = await reader.read({ file, statement: { sql, params: [] }, limits: LIMITS }, { signal: NEVER })
      return valuesOf(result).rows[0]?.[0]
    }),
  )

const bothFind = (member: BareMember, n: number): Promise<unknown> =>
  eventually(`both reads find ${n}`, async () => (await read(member)).every((found) => found === n))

describe('reads go on with the file of now', () => {
  beforeEach(async () => {
    await writeNext()
    await bothFind(leader, written)
    await bothFind(follower, written)
  })

  test('when a follower that was away is sent a snapshot', async () => {
    process.kill(follower.pid, 'SIGSTOP')
    try {
      for (let entry = 0; entry < 20; entry += 1) await writeNext()
      await leader.client.snapshot({ trailingEntries: 1 })
    } finally {
      process.kill(follower.pid, 'SIGCONT')
    }
    await bothFind(follower, written)
  })

  test('when a file is loaded', async () => {
    const url = `http://127.0.0.1:${leader.httpPort}/db`
    const kept = await (await fetch(`${url}/backup`)).arrayBuffer()
    const before = written
    await writeNext()
    await bothFind(leader, written)
    const { status } = await fetch(`${url}/load`, {
      method: 'POST',
      headers: { 'Content-Type': 'application/octet-stream' },
      body: kept,
    })
    expect(status).toBe(200)
    expect(await read(leader)).toEqual([before, before])
    await bothFind(follower, before)
    await writeNext()
    expect(await read(leader)).toEqual([written, written])
  })
})
