import { type ChildProcess, spawn } from 'node:child_process'
import type { Duplex } from 'node:stream'
import { MessageStream } from './message-stream.js'
import { MEMORY_SIGNAL } from './watchdog.js'

/** Settings of a {@link ChildProgram}. */
export interface ChildProgramInit {
  /** Path of a program that speaks by file descriptor 3. */
  readonly program: string
  /** What its JavaScript may take; SQLite's memory is not part of it. */
  readonly heapMiB: number
  /** Arguments of the program. @default none */
  readonly args?: readonly string[]
  /** Its environment. @default none */
  readonly env?: Readonly<Record<string, string>>
}

/** What a {@link ChildProgram} tells. */
export interface ChildProgramEvents<Reply> {
  readonly onReplies: (replies: readonly Reply[]) => void
  /** It has ended, by itself or killed: nothing of it runs any more. `hasGrown`: its watchdog ended it at the memory limit. */
  readonly onEnd: (hasGrown?: boolean) => void
}

/** One process that works on databases, from its start to its end. */
export class ChildProgram<Request, Reply> {
  readonly #child: ChildProcess
  readonly #stream: Duplex & { unref(): void }
  readonly #messages: MessageStream<Request, Reply>
  #hasEnded = false

  constructor(
    { program, heapMiB, args = [], env = {} }: ChildProgramInit,
    { onReplies, onEnd }: ChildProgramEvents<Reply>,
  ) {
    this.#child = spawn(process.execPath, [`--max-old-space-size=${heapMiB}`, program, ...args], {
      env,
      stdio: ['ignore', 'ignore', 'ignore', 'pipe'],
    })
    this.#stream = this.#child.stdio[3] as Duplex & { unref(): void }
    this.#messages = new MessageStream(this.#stream, onReplies)
    const end = (hasGrown: boolean): void => {
      if (this.#hasEnded) return
      this.#hasEnded = true
      onEnd(hasGrown)
    }
    this.#stream.on('error', () => this.kill())
    this.#child.on('error', () => end(false))
    this.#child.on('exit', (_, signal) => end(signal === MEMORY_SIGNAL))
  }

  get pid(): number | undefined {
    return this.#child.pid
  }

  send(requests: readonly Request[]): void {
    this.#messages.send(requests)
  }

  /** A process that only waits for work keeps nobody alive. */
  unref(): void {
    this.#child.unref()
    this.#stream.unref()
  }

  /** Ends it in the middle of a statement. SQLite's locks go with the process. */
  kill(): void {
    this.#child.kill('SIGKILL')
  }
}
