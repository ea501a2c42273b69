import { type ChildProcess, spawn } from 'node:child_process'
import type { Socket } from 'node:net'
import {
  BatchStream,
  endWithParent as baseEndWithParent,
  startWatchdog as baseStartWatchdog,
  MEMORY_SIGNAL,
} from '@dbcluster/base'

/** @deprecated Not used by dbcluster any more. Use `child_process.fork` with `serialization: 'advanced'`. */
export class MessageStream<Out, In> extends BatchStream<Out, In> {
  /** The batch arrives as a whole. Values keep their types. */
  override send(batch: readonly Out[]): void {
    this.sendCloned(batch)
  }
}

/** @deprecated A detail of reader processes. Runs synchronous work while the watchdog polls often. */
export type Watched = <T>(work: () => T) => T

/** @deprecated A detail of reader processes. Kills this process when its parent ends or its memory grows by more than the limit. */
export const startWatchdog: (growthMaxBytes: number) => Promise<Watched> = baseStartWatchdog

/** @deprecated A detail of reader processes. Ends this process within a second after its parent. */
export const endWithParent: () => void = baseEndWithParent

interface ChildProgramInit {
  /** Path of a program that has a {@link MessageStream} on file descriptor 3. */
  readonly program: string
  readonly heapMiB: number
  readonly args?: readonly string[]
  readonly env?: Readonly<Record<string, string>>
}

interface ChildProgramEvents<Reply> {
  readonly onReplies: (replies: readonly Reply[]) => void
  /** @param hasGrown whether the watchdog ended the process at its memory limit */
  readonly onEnd: (hasGrown?: boolean) => void
}

/** @deprecated Not used by dbcluster any more. Use `child_process.fork` with `serialization: 'advanced'`. */
export class ChildProgram<Request, Reply> {
  readonly #child: ChildProcess
  readonly #stream: Socket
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
    this.#stream = this.#child.stdio[3] as Socket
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

  unref(): void {
    this.#child.unref()
    this.#stream.unref()
  }

  kill(): void {
    this.#child.kill('SIGKILL')
  }
}
