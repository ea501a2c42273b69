import { type ChildExit, MEMORY_SIGNAL } from '@dbcluster/base'

/** The exit code of a process whose statement has overrun the stack or the memory of WebAssembly. */
export const OVERRUN_EXIT_CODE = 3

/** As much as the heap of a process may take. */
const PROBE_BYTES = 256 * 1024 * 1024

/** The signals of a full heap or stack. */
const OWN_SIGNALS: ReadonlySet<string | null> = new Set(['SIGABRT', 'SIGSEGV', 'SIGTRAP', 'SIGILL'])

/** Whether a process ended because of the statement that it ran. Otherwise the machine is the cause, and a retry may succeed. */
export const isCausedByStatement = ({ code, signal }: ChildExit): boolean =>
  signal === MEMORY_SIGNAL || ((code === OVERRUN_EXIT_CODE || OWN_SIGNALS.has(signal)) && systemHasMemory())

/** V8 and SQLite fail alike at their own limits, and when the system refuses memory. This tells the two apart, and touches no page. */
export const systemHasMemory = (): boolean => {
  try {
    return Buffer.allocUnsafeSlow(PROBE_BYTES).length > 0
  } catch {
    return false
  }
}

/** Completes "its process ...". */
export const describeExit = ({ code, signal, startError }: ChildExit): string =>
  startError === undefined ? `ended with ${signal ?? `exit code ${code}`}` : `could not be started (${startError})`
