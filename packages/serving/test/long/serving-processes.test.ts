import { execFileSync } from 'node:child_process'
import cluster from 'node:cluster'
import { once } from 'node:events'
import { mkdtempSync, readdirSync, readFileSync, readlinkSync, rmSync } from 'node:fs'
import { type AddressInfo, connect, createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { monotonicMs } from '@dbcluster/base'
import type { ClientResponse, Logger } from '@dbcluster/protocol'
import type { GrantedLease } from '@dbcluster/query'
import { buildProgram, readerProgram } from '@dbcluster/reader/test-program'
import { afterEach, beforeAll, beforeEach, expect, it, jest } from '@jest/globals'
import { DatabaseSync } from '@photostructure/sqlite'
import { ServingProcesses } from '../../src/serving-processes.js'

const BY_KEY = 'SELECT name FROM users WHERE id = 1'
const ENDLESS = 'WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n) SELECT max(i) AS name FROM n, users'
const ANSWER_LIMIT_MS = 30_000
const FROM_NODE: ClientResponse = {
  ok: true,
  result: { columns: ['name'], rows: [['from the node']] },
  meta: { servedBy: 'node', durationMs: 1 },
}

let programs: { readonly serving: string; readonly reader: string }
let running: ServingProcesses[]
let errors: string[]
/** What the node answers. */
let answer: () => Promise<ClientResponse>
let grant: GrantedLease | undefined

const log = () => undefined
const logger: Logger = {
  error: (message, fields) => errors.push(fields?.signal ? `${message} (${fields.signal})` : message),
  warn: log,
  info: log,
  debug: log,
  child: () => logger,
}

beforeAll(() => {
  const contents = `import { Socket } from 'node:net'
import { serve } from './src/serve.js'
serve(new Socket({ fd: 4, readable: true, writable: true }), () => process.exit(0))`
  const folder = fileURLToPath(new URL('../..', import.meta.url))
  programs = { serving: buildProgram('serving', folder, contents), reader: readerProgram() }
})
beforeEach(() => {
  running = []
  errors = []
  answer = async () => FROM_NODE
  grant = undefined
})
afterEach(async () => {
  for (const pid of pids()) process.kill(pid, 'SIGCONT')
  await Promise.all(running.map((one) => one.stop()))
})

const create = (processes: number, port = 0): ServingProcesses => {
  const serving = new ServingProcesses(
    {
      program: programs.serving,
      processes,
      api: {
        listen: { host: '127.0.0.1', port },
        tls: undefined,
        maxConnections: 100,
        bodyMaxBytes: 10_000,
        queryTimeoutMs: 30_000,
        transactionTimeoutMs: 30_000,
        keyConcurrency: 100,
        bufferedMaxBytes: 2 ** 26,
        corsOrigins: [],
        databaseDomain: undefined,
        version: '1.2.3',
      },
      sql: { sqlMaxBytes: 10_000, parametersMax: 10 },
      reader: { program: programs.reader, processesMax: 1 },
      debug: false,
    },
    {
      query: {
        answer: () => ({ response: answer(), cancel: log }),
        grant: async () => grant,
        leases: { renew: log } as never,
      },
      ledger: { add: log },
      whyCutOff: () => undefined,
      peerId: 'node',
      logger,
    },
  )
  running.push(serving)
  return serving
}

/** Node.js lists a worker that has exited until its channel has closed too, and the two events come in either order. */
const pids = (): readonly number[] =>
  Object.values(cluster.workers ?? {}).flatMap((worker) =>
    worker?.isDead() === false ? [worker.process.pid ?? 0] : [],
  )

/** The name that a query returns, over a connection of its own, so that all processes get some. */
const ask = async (url: string, sql = BY_KEY): Promise<string> => {
  const response = await fetch(`${url}/v1/database/query`, {
    method: 'POST',
    headers: { 'x-api-key': 'key', 'content-type': 'application/json', connection: 'close' },
    body: JSON.stringify({ database: 'users', sql }),
    signal: AbortSignal.timeout(ANSWER_LIMIT_MS),
  })
  const { items } = (await response.json()) as { readonly items: readonly { readonly name: string }[] }
  return items[0]?.name ?? ''
}

const until = async (reached: () => unknown): Promise<void> => {
  for (const endMs = Date.now() + 120_000; !(await reached()); await pause(10))
    if (Date.now() > endMs) throw new Error(`not within 120 s: ${reached}`)
}

const answered = (metrics: string): number =>
  Number(/^dbcluster_gateway_requests_total\{route="\/v1\/database\/query".*\} (\d+)$/m.exec(metrics)?.[1] ?? 0)

it('replaces a process that dies, while the other one answers', async () => {
  const url = await create(2).start()
  const [first = 0] = pids()
  process.kill(first, 'SIGKILL')
  // A connection that Node.js gives to a process in the moment of its death is never answered.
  await until(
    async () => (await ask(url).catch(log)) === 'from the node' && !pids().includes(first) && pids().length === 2,
  )
  expect(errors).toEqual(['A process that serves HTTP ended; another one takes its place (SIGKILL)'])
})

it('answers a connection that came while its only process lacked descriptors, and later ones', async () => {
  const url = await create(1).start()
  const limit = (files: number) => execFileSync('prlimit', [`--pid=${pids()[0]}`, `--nofile=${files}:`])
  const [worker] = Object.values(cluster.workers ?? {})
  limit(3)
  const waiting = ask(url)
  // The process reports that the connection has not arrived.
  await once(worker?.process ?? process, 'internalMessage')
  limit(1_024)
  expect([await waiting, await ask(url), errors]).toEqual(['from the node', 'from the node', []])
})

it('keeps the port that the system chose when all processes die', async () => {
  const url = await create(2).start()
  for (const pid of pids()) process.kill(pid, 'SIGKILL')
  await until(() => errors.length === 2)
  await until(() => ask(url).catch(() => false))
  expect(await ask(url)).toBe('from the node')
})

it('serves again after another program had its port', async () => {
  const other = createServer()
  const { port } = await new Promise<AddressInfo>((resolve) => {
    other.listen(0, '127.0.0.1', () => resolve(other.address() as AddressInfo))
  })
  await expect(create(1, port).start()).rejects.toMatchObject({ code: 'LISTEN_FAILED' })
  await new Promise((resolve) => other.close(resolve))

  const url = await create(1, port).start()
  const [worker] = Object.values(cluster.workers ?? {})
  worker?.process.kill('SIGKILL')
  await once(worker ?? cluster, 'exit')
  await once(other.listen(port, '127.0.0.1'), 'listening')
  await until(() => errors.includes('A process that serves HTTP could not be started; it is tried again'))
  await new Promise((resolve) => other.close(resolve))
  await until(() => ask(url).catch(() => false))
})

it('adds up the metrics of all processes, whichever is asked, and keeps what dead ones had counted', async () => {
  const serving = create(2)
  const url = await serving.start()
  for (let request = 0; request < 10; request += 1) await ask(url)
  await until(async () => answered(await serving.metrics()) === 10)
  const text = await (await fetch(`${url}/metrics`)).text()
  expect(answered(text)).toBe(10)
  expect(text).toMatch(/^dbcluster_http_process_cpu_seconds_total [\d.]+$/m)
  const [first = 0] = pids()
  process.kill(first, 'SIGKILL')
  await until(() => !pids().includes(first))
  await ask(url)
  await until(async () => answered(await serving.metrics()) === 11)
})

it('answers what is under way when it stops, also after Ctrl-C in a terminal, and then ends', async () => {
  let reply: (response: ClientResponse) => void = () => undefined
  const asked = new Promise<void>((resolve) => {
    answer = () => {
      resolve()
      return new Promise((settle) => {
        reply = settle
      })
    }
  })
  const serving = create(2)
  const url = await serving.start()
  const name = ask(url)
  await asked
  for (const pid of pids()) process.kill(pid, 'SIGINT')
  const stopped = serving.stop()
  await until(async () => (await connectTo(url)) === 'ECONNREFUSED')
  reply(FROM_NODE)
  expect(await name).toBe('from the node')
  await stopped
  expect([pids(), errors]).toEqual([[], []])
})

it('has ended the reads of a file when release resolves, and answers them by way of the node', async () => {
  const { path, close } = writtenFile()
  const serving = create(1)
  const url = await serving.start()
  grant = grantFor(path)
  await untilLeased(url)
  const name = ask(url, ENDLESS)
  const readers = () => pids().flatMap(childrenOf)
  await until(() => readers().some((pid) => hasOpen(pid, path)))
  grant = undefined
  await serving.release(path)
  expect(readers().filter((pid) => hasOpen(pid, path))).toEqual([])
  expect(await name).toBe('from the node')
  close()
})

it('waits for a starved process when a file must be released, and kills it only if it hangs', async () => {
  const { path, close } = writtenFile()
  const serving = create(1)
  const url = await serving.start()
  grant = grantFor(path)
  await untilLeased(url)
  const [hanging = 0] = pids()
  process.kill(hanging, 'SIGSTOP')
  jest.useFakeTimers({ doNotFake: ['setImmediate', 'nextTick'] })
  const released = serving.release(path)
  jest.advanceTimersByTime(20_000)
  const errorsSoFar = [...errors]
  jest.advanceTimersByTime(20_000)
  jest.useRealTimers()
  await released
  expect(pids()).not.toContain(hanging)
  expect([errorsSoFar, errors[0]]).toEqual([[], 'Killing a process that serves HTTP: it does not close a database'])
  close()
})

/** How an attempt to connect ends. */
const connectTo = (url: string): Promise<string | undefined> =>
  new Promise((resolve) => {
    const socket = connect(Number(new URL(url).port), '127.0.0.1', () => socket.destroy())
    socket.once('error', ({ code }: NodeJS.ErrnoException) => resolve(code))
    socket.once('close', () => resolve(undefined))
  })

/** A process requests a lease only when reads come often. */
const untilLeased = (url: string) =>
  until(async () => (await Promise.all([1, 2, 3, 4].map(() => ask(url)))).includes('from the file'))

const writtenFile = () => {
  const directory = mkdtempSync(join(tmpdir(), 'dbcluster-serving-'))
  const path = join(directory, 'db.sqlite')
  const writer = new DatabaseSync(path)
  writer.exec('PRAGMA journal_mode = wal; CREATE TABLE users (id INTEGER PRIMARY KEY, name TEXT)')
  writer.exec("INSERT INTO users VALUES (1, 'from the file')")
  const close = (): void => {
    writer.close()
    rmSync(directory, { recursive: true })
  }
  return { path, close }
}

const grantFor = (path: string): GrantedLease => ({
  file: { path, run: '1' },
  limits: { statementsMax: 10_000, resultRowsMax: 100_000, resultBytesMax: 16 * 1024 ** 2 },
  term: 1,
  sinceMs: monotonicMs(),
  untilMs: monotonicMs() + 600_000,
  servedBy: 'node',
})

const childrenOf = (pid: number): readonly number[] =>
  readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').split(' ').filter(Boolean).map(Number)

const hasOpen = (pid: number, path: string): boolean =>
  readdirSync(`/proc/${pid}/fd`).some((fd) => {
    try {
      return readlinkSync(`/proc/${pid}/fd/${fd}`) === path
    } catch {
      return false // closed while we looked
    }
  })

it('leaves no reader at an endless read when the process that asked for it is killed', async () => {
  const { path, close } = writtenFile()
  const url = await create(1).start()
  grant = grantFor(path)
  await untilLeased(url)
  ask(url, ENDLESS).catch(() => undefined)
  const readers = () => pids().flatMap(childrenOf)
  await until(() => readers().some((pid) => hasOpen(pid, path)))
  const [reader = 0] = readers()
  grant = undefined
  process.kill(pids()[0] ?? 0, 'SIGKILL')
  await until(() => !hasOpen(reader, path))
  close()
})
