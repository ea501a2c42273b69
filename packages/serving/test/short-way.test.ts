import { type ChildProcess, fork } from 'node:child_process'
import { once } from 'node:events'
import { fileURLToPath } from 'node:url'
import { buildProgram, readerProgram } from '@dbcluster/reader/test-program'
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals'
import { PROTOCOLS, type ServedFile, serveFile } from './support/served-file.js'

const BY_KEY = 'SELECT id, text FROM notes WHERE id = ?'
const NODE = 'the node has got the request'

/** The first reads of a key go to the node. */
const takeLease = async (url: string, key: string): Promise<void> => {
  while ((await PROTOCOLS.api(url, BY_KEY, key)).includes(NODE));
}

describe('the short way', () => {
  let [short, long] = [] as unknown as [ServedFile, ServedFile]
  beforeAll(async () => {
    const program = readerProgram()
    short = await serveFile(program, 1_000, { narrow: { narrow: { tables: ['notes'] } } })
    long = await serveFile(program, 0)
    await Promise.all([takeLease(short.url, 'key'), takeLease(short.url, 'narrow'), takeLease(long.url, 'key')])
  })
  afterAll(() => Promise.all([short.stop(), long.stop()]))

  describe.each(Object.entries(PROTOCOLS))('of %s', (_, send) => {
    it.each([
      'SELECT * FROM notes WHERE id <= ?',
      'SELECT * FROM notes WHERE id = -?',
      'SELECT ?, 9007199254740993, -0.0, 9e999, 1e18, 2.0, x\'00ff\', x\'\', \'é"\' || char(10), NULL, \'{"type":"float","value":"1"}\'',
      'SELECT missing FROM notes WHERE id = ?',
      'SELECT name FROM sqlite_schema LIMIT ?',
    ])('gives the response of the long way: %s', async (sql) => {
      const withoutTimes = (body: string): string => body.replace(/"(?:query_duration_ms|request_id)":[^,}]+/, '')
      const [given, expected] = [await send(short.url, sql), await send(long.url, sql)]
      expect(withoutTimes(given)).toBe(withoutTimes(expected))
    })

    it('checks a narrow token, although another key has prepared the text', async () => {
      const sql = 'SELECT count(*) FROM secrets LIMIT ?'
      expect([await send(short.url, sql), await send(short.url, BY_KEY, 'narrow')].join()).not.toContain(NODE)
      expect(await send(short.url, sql, 'narrow')).toContain(NODE)
    })
  })

  it('counts each read that leaves it once, by its reason', async () => {
    const own = await serveFile(readerProgram(), 1_000)
    await takeLease(own.url, 'key')
    for (const send of Object.values(PROTOCOLS)) {
      for (const sql of [BY_KEY, 'SELECT instr(1, ?)', 'SELECT ?, ?', 'INSERT INTO secrets VALUES (?)'])
        await send(own.url, sql)
    }
    const counts = (await own.serving.metrics()).match(/(?<=^dbcluster_http_long_reads_total).*/gm)
    await own.stop()
    expect(counts?.filter((line) => !line.includes('lease')).sort()).toEqual([
      '{reason="function"} 2',
      '{reason="refused"} 2',
      '{reason="statement"} 1',
    ])
  })
})

describe('the calls of our functions and libraries for a read by key', () => {
  const READS = 200
  let server: ChildProcess
  let url: string
  const next = async <T>(): Promise<T> => (await once(server, 'message'))[0]

  beforeAll(async () => {
    const folder = fileURLToPath(new URL('..', import.meta.url))
    const main = "import { serveCounted } from './test/support/counted-server.js'; await serveCounted()"
    // Optimized code counts fewer calls.
    server = fork(buildProgram('counted', folder, main), {
      execArgv: ['--no-opt'],
    })
    url = await next()
    await takeLease(url, 'key')
  })
  afterAll(async () => {
    server.disconnect()
    await once(server, 'exit')
  })

  it.each([
    ['libsql', 202],
    ['api', 205],
  ] as const)('over %s are at most a fifth more than %d', async (protocol, recorded) => {
    const count = async (reads: number): Promise<readonly number[]> => {
      for (let read = 0; read < reads; read += 1) expect(await PROTOCOLS[protocol](url, BY_KEY)).toContain('note 7')
      server.send('count')
      return next()
    }
    await count(2)
    // A timer calls its functions far more seldom than once for each read.
    const calls = (await count(READS)).reduce((sum, ofFunction) => sum + Math.floor(ofFunction / READS), 0)
    expect(calls).toBeGreaterThan(recorded / 2)
    expect(calls).toBeLessThanOrEqual(1.2 * recorded)
  })
})
