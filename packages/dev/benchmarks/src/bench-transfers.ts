import { spawn } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { createReadStream, createWriteStream, mkdtempSync, rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import { setTimeout } from 'node:timers/promises'
import { type Client, createClient, type ExportFormat } from '@dbcluster/client'
import { bareBinary, barePorts, eventually, startTestCluster, type TestCluster } from '@dbcluster/testkit'
import { leadingNode } from './leading-node.js'
import { QUIET } from './quiet.js'
import { startReplicaCluster } from './replica-cluster.js'
import { markdownTable } from './report.js'
import { peakMemory } from './resident.js'
import { Samples } from './samples.js'
import type { TurnReport } from './throughput/load.js'
import { startLoadProcess } from './throughput/load-process.js'
import { FILL, TABLES } from './throughput/workloads.js'

const FILE_BYTES = 500_000_000
const ROW_BYTES = 1_000
/** Another database, which is used meanwhile. */
const SERVED = 'served'
/** One after the other, as a program that waits for each answer. */
const LOAD = { workload: 'mix', connections: 1, seconds: 1, processes: {} } as const
/** Seconds for which the same load is measured alone, before and after each transfer: the machine is not always as fast. */
const ALONE = 10
/** Seconds for which a program runs that does nothing useful. */
const IDLE_LOOP = 20

interface Step {
  readonly name: string
  /** What comes in, or what went out. */
  readonly file?: string
  work(): Promise<unknown>
}

interface Measured {
  readonly name: string
  readonly seconds: number
  /** Of the file. */
  readonly bytes: number
  /** The most that any node took above what it took before. */
  readonly addedBytes: number
  readonly alone: readonly TurnReport[]
  readonly meanwhile: readonly TurnReport[]
}

/** 500 MB in and out through the API of a node: how long, with how much memory, and what another database notices of it. */
export const benchTransfers = async (runs: number): Promise<string> => {
  const folder = mkdtempSync(join(tmpdir(), 'dbcluster-transfers-'))
  const sets = [...QUIET.sets, 'http.listen=127.0.0.1:0', 'database.hibernation_timeout=0', 'rqlite.timing=lan']
  await using cluster = await startTestCluster({ gateway: false, sets })
  using load = startLoadProcess()
  try {
    const statements = [...TABLES, FILL].map((sql) => ({ sql }))
    await eventually(`${SERVED} is made`, () => cluster.ask(0, { op: 'transaction', database: SERVED, statements }))
    const node = await leadingNode(cluster, SERVED)
    await using client = createClient({ url: node.url, apiKey: cluster.key })
    const address = { kind: 'api', url: node.url, key: cluster.key, database: SERVED } as const
    const ask = (): Promise<TurnReport> => load.run({ ...LOAD, address })
    const text = join(folder, 'in.sql')
    await pipeline(Readable.from(rows()), createWriteStream(text))
    await ask()
    const measured: Measured[] = []
    for (let run = 0; run < runs; run += 1) {
      let before = await measureAlone(cluster, ask)
      for (const step of stepsOf(client, { folder, text, run })) {
        const found = await measure(cluster, ask, step)
        const after = await measureAlone(cluster, ask)
        const addedBytes = Math.max(...found.peaks.map((peak, at) => peak - (before.peaks[at] ?? 0)))
        measured.push({ ...found, addedBytes, alone: [...before.turns, ...after.turns] })
        before = after
      }
    }
    return report(measured)
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}

/** SQL text of {@link FILE_BYTES}. */
function* rows(): Generator<string> {
  const letters = randomBytes(1_000_000).toString('base64')
  yield 'CREATE TABLE notes (id INTEGER PRIMARY KEY, content TEXT NOT NULL);\n'
  for (let id = 1; id <= FILE_BYTES / ROW_BYTES; id += 1) {
    const from = (id * 7_919) % (letters.length - ROW_BYTES)
    yield `INSERT INTO notes VALUES(${id},'${letters.slice(from, from + ROW_BYTES)}');\n`
  }
}

const stepsOf = (
  client: Client,
  { folder, text, run }: { readonly folder: string; readonly text: string; readonly run: number },
): readonly Step[] => {
  const take = (name: string, database: string, file: string): Step => ({
    name,
    file,
    work: () => client.databases.import(`${database}-${run}`, createReadStream(file), { bytes: statSync(file).size }),
  })
  const give = (name: string, format: ExportFormat, file: string): Step => ({
    name,
    file,
    work: async () => {
      const database = await client.database(`text-${run}`)
      await pipeline(await database.export({ format }), createWriteStream(file))
    },
  })
  const sqlite = join(folder, 'out.sqlite')
  return [
    take('SQL text in', 'text', text),
    give('SQLite file out', 'sqlite', sqlite),
    take('SQLite file in', 'file', sqlite),
    { name: 'SQLite file in, by hand', file: sqlite, work: () => loadByHand(sqlite) },
    give('SQL text out', 'sql', join(folder, 'out.sql')),
    { name: 'An idle loop', work: runIdleLoop },
  ]
}

/** The least that rqlite itself takes: one process loads the file, and two others join it. */
const loadByHand = async (file: string): Promise<void> => {
  const replicas = await startReplicaCluster(await bareBinary(), await barePorts(), undefined, file)
  await replicas.stop()
}

/** What any program costs that uses one of the processors, with the lowest priority. */
const runIdleLoop = async (): Promise<void> => {
  const loop = spawn('nice', ['-n', '19', process.execPath, '-e', 'for (;;);'], { stdio: 'ignore' })
  await setTimeout(IDLE_LOOP * 1_000)
  loop.kill()
}

const measureAlone = async (
  { nodes }: TestCluster,
  ask: () => Promise<TurnReport>,
): Promise<{ readonly turns: readonly TurnReport[]; readonly peaks: readonly number[] }> => {
  const turns: TurnReport[] = []
  const peaks = await peakMemory(nodes, async () => {
    while (turns.length < ALONE) turns.push(await ask())
  })
  return { turns, peaks }
}

const measure = async (
  { nodes }: TestCluster,
  ask: () => Promise<TurnReport>,
  { name, file, work }: Step,
): Promise<Omit<Measured, 'alone' | 'addedBytes'> & { readonly peaks: readonly number[] }> => {
  const meanwhile: TurnReport[] = []
  const startedMs = performance.now()
  let seconds = 0
  const peaks = await peakMemory(nodes, async () => {
    let isOver = false
    const working = work().finally(() => {
      isOver = true
      seconds = (performance.now() - startedMs) / 1_000
    })
    while (!isOver) meanwhile.push(await ask())
    await working
  })
  return { name, seconds, bytes: file === undefined ? 0 : statSync(file).size, peaks, meanwhile }
}

const report = (all: readonly Measured[]): string => {
  const names = [...new Set(all.map(({ name }) => name))]
  return [
    '# 500 MB in and out',
    '',
    'Files go to and from one of three nodes over HTTP, and each becomes a database with three replicas. All nodes and clients share this machine. Meanwhile',
    'a client asks another database, one request after the other: 80 % reads by key, 20 % inserts.',
    '',
    '- **memory** is the most that a node and all its processes took above what they took before; for imports that includes the rqlited of the new database.',
    '- **by hand** is what rqlite itself takes, without dbcluster: one `rqlited` loads the file, and two others join it.',
    '- **an idle loop** is a program of the lowest priority that uses one processor and does nothing. It shows what any other work on the machine costs.',
    '- **requests** is how many the other client got through, as a ratio to what it gets through alone; **p50** and **p99** are its latencies in milliseconds, alone and meanwhile.',
    '',
    markdownTable(
      ['', 'seconds', 'MB/s', 'memory, MB', 'requests', 'p50', 'p99'],
      names.map((name) =>
        lineOf(
          name,
          all.filter((one) => one.name === name),
        ),
      ),
    ),
    '',
    `Medians of ${all.length / names.length}: \`pnpm bench transfers\`.`,
    '',
  ].join('\n')
}

const lineOf = (name: string, runs: readonly Measured[]): readonly (string | number)[] => {
  const median = (of: (run: Measured) => number): number => medianOf(runs.map(of))
  const ofLoad = (what: 'alone' | 'meanwhile', of: (turn: TurnReport) => number): number =>
    median((run) => medianOf(run[what].map(of)))
  const both = (of: (turn: TurnReport) => number): string =>
    (['alone', 'meanwhile'] as const).map((what) => ofLoad(what, of).toFixed(1)).join(' / ')
  const perSecond = (turn: TurnReport): number => turn.perSecond
  return [
    name,
    median(({ seconds }) => seconds).toFixed(0),
    bytesOf(runs) === 0 ? '' : median(({ bytes, seconds }) => bytes / seconds / 1e6).toFixed(0),
    (Math.max(...runs.map(({ addedBytes }) => addedBytes)) / 1e6).toFixed(0),
    (ofLoad('meanwhile', perSecond) / ofLoad('alone', perSecond)).toFixed(2),
    both(({ p50Ms }) => p50Ms),
    both(({ p99Ms }) => p99Ms),
  ]
}

const bytesOf = (runs: readonly Measured[]): number => Math.max(...runs.map(({ bytes }) => bytes))

const medianOf = (values: readonly number[]): number => {
  const samples = new Samples()
  for (const value of values) samples.add(value)
  return samples.percentile(0.5)
}
