import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { connect } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { RQLITED_ENVIRONMENT, type RqliteBinary } from '@dbcluster/rqlite'
import { barePorts, eventually } from '@dbcluster/testkit'
import { exitedChildrenMs } from '../processor-time.js'
import { Samples, timed } from '../samples.js'
import type { Turn } from './turn.js'

const MEMBERS = [0, 1, 2] as const
const CYCLES = 6
/** Between the write and the snapshots. Followers learn of the commit within 100 ms. */
const AWAKE_MS = 150
const POLL = { everyMs: 5, limitMs: 30_000 } as const
/** Raft's request `TimeoutNow`, which makes a follower stand for election at once. */
const TIMEOUT_NOW = Buffer.from([1, 3, 0x81, 0xaf, ...Buffer.from('ProtocolVersion'), 3])

/** The least that a wake and a sleep can cost: three rqlited without nodes, TLS, credentials, or polls of their status. */
export class BareCycle implements AsyncDisposable {
  readonly #binary: RqliteBinary
  readonly #directory = mkdtempSync(join(tmpdir(), 'dbcluster-bare-'))
  readonly #running = new Set<ChildProcess>()
  #ports: readonly number[] = []

  constructor(binary: RqliteBinary) {
    this.#binary = binary
  }

  /** Several times: starts all three, elects one, writes a row, takes snapshots, and stops them. No other child may exit meanwhile. */
  async turn(): Promise<Turn> {
    if (this.#ports.length === 0) await this.#found()
    const [beforeMs, answers] = [exitedChildrenMs(process.pid), new Samples()]
    while (answers.count < CYCLES) await this.#cycle(answers)
    return { used: { nodes: 0, children: 0, rqlited: (exitedChildrenMs(process.pid) - beforeMs) / CYCLES }, answers }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#stop('SIGKILL')
    rmSync(this.#directory, { recursive: true, force: true })
  }

  async #found(): Promise<void> {
    this.#ports = await barePorts()
    for (const member of MEMBERS) {
      this.#start(member, member === 0 ? [] : ['-join', `127.0.0.1:${this.#raftPort(0)}`])
      const votes = async (): Promise<boolean> =>
        (await this.#request(member, '/status')).match(/"suffrage":\s*"voter"/gi)?.length === member + 1
      await eventually('a bare rqlited votes', votes, POLL)
      if (member === 0) await this.#electAndWrite('CREATE TABLE IF NOT EXISTS t (v)')
    }
    await this.#stop('SIGTERM')
    await this.#cycle(new Samples())
  }

  async #cycle(answers: Samples): Promise<void> {
    await timed(answers, async () => {
      for (const member of MEMBERS) this.#start(member)
      for (const member of MEMBERS)
        await eventually('a bare rqlited is up', () => this.#request(member, '/readyz?noleader'), POLL)
      await this.#electAndWrite('INSERT INTO t VALUES (1)')
    })
    await pause(AWAKE_MS)
    // On a busy machine, a follower may have nothing new for a snapshot yet.
    await Promise.allSettled(MEMBERS.map((member) => this.#request(member, '/snapshot', [])))
    await this.#stop('SIGTERM')
  }

  #start(member: number, more: readonly string[] = []): void {
    const { path, capabilities } = this.#binary
    const timeouts = [capabilities.heartbeatFlag, '-raft-election-timeout', '-raft-leader-lease-timeout']
    const args = [
      ...['-node-id', `member-${member}`, '-raft-shutdown-stepdown=false', ...more],
      ...['-http-addr', `127.0.0.1:${this.#ports[member]}`, '-raft-addr', `127.0.0.1:${this.#raftPort(member)}`],
      ...timeouts.flatMap((flag) => [flag, '30m']),
      join(this.#directory, String(member)),
    ]
    const child = spawn(path, args, { stdio: 'ignore', env: RQLITED_ENVIRONMENT })
    this.#running.add(child.once('exit', () => this.#running.delete(child)))
  }

  async #electAndWrite(sql: string): Promise<void> {
    // If this request fails, so does the write.
    connect(this.#raftPort(0), '127.0.0.1')
      .on('error', () => undefined)
      .end(TIMEOUT_NOW)
      .resume()
    const isWritten = async (): Promise<boolean> => !(await this.#request(0, '/db/execute', [sql])).includes('"error"')
    await eventually('a bare cluster takes a write', isWritten, POLL)
  }

  async #request(member: number, path: string, body?: unknown): Promise<string> {
    const response = await fetch(`http://127.0.0.1:${this.#ports[member]}${path}`, {
      headers: { 'content-type': 'application/json', connection: 'close' },
      ...(body === undefined ? {} : { method: 'POST', body: JSON.stringify(body) }),
    })
    const text = await response.text()
    if (!response.ok) throw new Error(`${path}: ${response.status} ${text}`)
    return text
  }

  async #stop(signal: NodeJS.Signals): Promise<void> {
    await Promise.all([...this.#running].filter((child) => child.kill(signal)).map((child) => once(child, 'exit')))
  }

  #raftPort(member: number): number {
    return this.#ports[MEMBERS.length + member] ?? 0
  }
}
