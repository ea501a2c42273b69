import { Child, type ChildExit, MEMORY_SIGNAL, type NoMethods } from '@dbcluster/base'

/** What a process serves. It is the command-line argument of its program. */
export type ProcessKind = 'reads' | 'views'

/** What each process can do. */
export interface PoolMethods {
  /** Closes a file or a view, if the process has it. */
  close(key: string): void
}

/** Why a process has ended. */
export interface ProcessEnd {
  /** Whether the statement that it ran is the cause. Otherwise the machine is, and a retry may succeed. */
  readonly isOfStatement: boolean
  /** Completes "its process ...". */
  readonly what: string
}

/** Rows pass through the heap of a process. */
const HEAP_MIB = 256

/** The exit code of a process whose statement has overrun the stack or the memory of WebAssembly. */
export const OVERRUN_EXIT_CODE = 3

/** As much as the heap of a process may take. */
const PROBE_BYTES = 256 * 1024 * 1024

/** The signals of a full heap or stack. */
const OWN_SIGNALS: ReadonlySet<string | null> = new Set(['SIGABRT', 'SIGSEGV', 'SIGTRAP', 'SIGILL'])

/** One process of a pool as its parent sees it. The constructor starts it. It does not keep its parent running. */
export class PoolProcess<M extends PoolMethods & Record<keyof M, (params: never) => unknown>> {
  readonly child: Child<M, NoMethods>
  /** Resolves when the process takes jobs, or has ended. */
  readonly started: Promise<void>
  readonly ended: Promise<ProcessEnd>
  hasStarted = false

  constructor(program: string, kind: ProcessKind) {
    const nodeOptions = [`--max-old-space-size=${HEAP_MIB}`]
    this.child = new Child<M, NoMethods>({ kind: 'worker', program, args: [kind], nodeOptions }, {})
    const { channel } = this.child as unknown as Child<PoolMethods, NoMethods>
    this.started = channel.request('close', '').then(() => {
      this.hasStarted = !channel.isClosed
    })
    // In a batch with a job, the response would wait for that job.
    channel.flush()
    this.ended = this.child.exited.then((exit) => ({
      isOfStatement: this.hasStarted && isCausedByStatement(exit),
      what: describeExit(exit),
    }))
    this.child.unref()
  }

  kill(): void {
    this.child.kill()
  }
}

const isCausedByStatement = ({ code, signal }: ChildExit): boolean =>
  signal === MEMORY_SIGNAL || ((code === OVERRUN_EXIT_CODE || OWN_SIGNALS.has(signal)) && systemHasMemory())

/** V8 and SQLite fail alike at their own limits, and when the system refuses memory. This tells the two apart, and touches no page. */
export const systemHasMemory = (): boolean => {
  try {
    return Buffer.allocUnsafeSlow(PROBE_BYTES).length > 0
  } catch {
    return false
  }
}

const describeExit = ({ code, signal, startError }: ChildExit): string =>
  startError === undefined ? `ended with ${signal ?? `exit code ${code}`}` : `could not be started (${startError})`
