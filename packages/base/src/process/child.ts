import { type ChildProcess, fork, spawn } from 'node:child_process'
import cluster from 'node:cluster'
import type { Socket } from 'node:net'
import { Channel, type Handlers, type Methods } from './channel.js'
import { ipcPort, type Port, streamPort } from './ports.js'
import { afterProcessorTime } from './processor-time.js'
import { MEMORY_SIGNAL } from './watchdog.js'

/** Settings of a {@link Child}. */
export interface ChildInit {
  /**
   * - `worker`: has its channel on file descriptor 3, and no output. It calls `startWatchdog` to end with its parent.
   * - `server`: has its channel on file descriptor 4. It shares listening ports, output, environment and Node.js
   *   options with its parent. `node:cluster` ends it with its parent.
   * - `daemon`: has its channel on Node.js's IPC channel, and no output. It has its own session and outlives its parent.
   */
  readonly kind: 'worker' | 'server' | 'daemon'
  /** Path of the JavaScript file to run. */
  readonly program: string
  /** @default none */
  readonly args?: readonly string[]
  /** Options for Node.js, such as the limit of the heap. @default none */
  readonly nodeOptions?: readonly string[]
  /** The whole environment; for a `server`, additions to that of its parent. @default none */
  readonly env?: Readonly<Record<string, string>>
}

/** How a child ended. `code` and `signal` are both null when it could not be started. */
export interface ChildExit {
  readonly code: number | null
  readonly signal: string | null
  /** Whether its watchdog ended it at the memory limit. */
  readonly isOutOfMemory: boolean
  /** Why the system did not start it, such as `spawn EMFILE`. */
  readonly startError?: string
}

/** A child process and the channel to it. The constructor starts the process. */
export class Child<Remote extends Methods<Remote>, Local extends Methods<Local>> {
  /** Closes when the process has exited. A request that ends for that reason proves that its files are closed. */
  readonly channel: Channel<Remote, Local>
  /** Resolves before the open requests of the channel do. Never rejects. */
  readonly exited: Promise<ChildExit>
  /** Undefined if the system did not start it. */
  readonly #process: ChildProcess | undefined
  readonly #pipe: Socket | undefined

  constructor(init: ChildInit, handlers: Handlers<Local>) {
    const { child, exited } = start(init)
    this.#process = child
    this.#pipe = child?.stdio[init.kind === 'server' ? 4 : 3] as Socket | undefined
    this.channel = new Channel(init.kind === 'daemon' && child ? ipcPort(child) : this.#pipePort(), handlers)
    this.exited = exited
    void exited.then(() => this.channel.close())
  }

  get pid(): number | undefined {
    return this.#process?.pid
  }

  /**
   * Kills the process unless `work` settles before the process has had `limitMs` of processor time. So an overloaded machine
   * kills nothing. A process that hangs without using a processor gets 30 s more.
   * @param onKill is called before the kill
   */
  async killUnless<T>(work: Promise<T>, limitMs: number, onKill?: () => void): Promise<T> {
    const { pid } = this
    if (pid === undefined) return work
    const cancel = afterProcessorTime(pid, limitMs, () => {
      onKill?.()
      this.kill()
    })
    try {
      return await work
    } finally {
      cancel()
    }
  }

  /** Ends the process at once, even in the middle of a statement. The system releases its file locks. */
  kill(): void {
    // A caller may wait for the exit, so this process must not end before it.
    this.#process?.ref()
    this.#process?.kill('SIGKILL')
  }

  /** Lets this process exit while the child runs. */
  unref(): void {
    this.#process?.unref()
    this.#process?.channel?.unref()
    this.#pipe?.unref()
  }

  /** Closes the channel to a `daemon` and leaves it running. */
  disconnect(): void {
    this.channel.close()
    if (this.#process?.connected) this.#process.disconnect()
  }

  /** A child with a broken pipe is killed. The channel stays open until the exit. */
  #pipePort(): Port {
    return ({ onBatch }) => {
      if (this.#pipe === undefined) return () => undefined
      return streamPort(this.#pipe)({ onBatch, onEnd: (error) => error !== undefined && this.kill() })
    }
  }
}

/** Node.js throws some refusals of the system, such as `ENOMEM`, and reports others as an event. */
const start = (init: ChildInit): { readonly child?: ChildProcess; readonly exited: Promise<ChildExit> } => {
  try {
    const child = launch(init)
    const exited = new Promise<ChildExit>((resolve) => {
      child.once('exit', (code, signal) => resolve({ code, signal, isOutOfMemory: signal === MEMORY_SIGNAL }))
      // Errors of a process with a pid do not mean that it is gone.
      child.on('error', (error) => child.pid === undefined && resolve(notStarted(error)))
    })
    return child.pid === undefined ? { exited } : { child, exited }
  } catch (error) {
    return { exited: new Promise((resolve) => setImmediate(resolve, notStarted(error))) }
  }
}

const notStarted = (error: unknown): ChildExit => {
  const { code, message } = error as NodeJS.ErrnoException
  return { code: null, signal: null, isOutOfMemory: false, startError: `spawn ${code ?? message}` }
}

const launch = ({ kind, program, args = [], nodeOptions = [], env = {} }: ChildInit): ChildProcess => {
  switch (kind) {
    case 'worker':
      return spawn(process.execPath, [...nodeOptions, program, ...args], {
        env,
        stdio: ['ignore', 'ignore', 'ignore', 'pipe'],
      })
    case 'server':
      cluster.setupPrimary({
        exec: program,
        args: [...args],
        execArgv: [...process.execArgv, ...nodeOptions],
        stdio: ['ignore', 'inherit', 'inherit', 'ipc', 'pipe'],
      })
      // The worker repeats the errors of its process, which the child handles.
      return cluster.fork(env).on('error', () => undefined).process
    case 'daemon':
      return fork(program, args, {
        execArgv: [...nodeOptions],
        env,
        detached: true,
        stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
      })
  }
}
