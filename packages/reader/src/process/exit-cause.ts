import { type ChildExit, MEMORY_SIGNAL } from '@dbcluster/base'

/** The exit code of a process whose statement has overrun the stack or the memory of WebAssembly. */
export const OVERRUN_EXIT_CODE = 3

/** The watchdog's signal, and those of a full heap or stack. */
const OWN_SIGNALS: ReadonlySet<string | null> = new Set([MEMORY_SIGNAL, 'SIGABRT', 'SIGSEGV', 'SIGTRAP', 'SIGILL'])

/** Whether a process ended because of the statement that it ran. Otherwise the machine is the cause, and a retry may succeed. */
export const isCausedByStatement = ({ code, signal }: ChildExit): boolean =>
  code === OVERRUN_EXIT_CODE || OWN_SIGNALS.has(signal)

/** Completes "its process ...". */
export const describeExit = ({ code, signal, startError }: ChildExit): string =>
  startError === undefined ? `ended with ${signal ?? `exit code ${code}`}` : `could not be started (${startError})`
