import { spawn } from 'node:child_process'
import { basename } from 'node:path'
import { REAPER_PROGRAM } from '../repository.js'

/** Stands by until this process ends, in whatever way. */
export interface Reaper {
  /** Cleans up now, and resolves when nothing is left. */
  reap(): Promise<void>
}

/**
 * Makes sure that nothing which names `directory` in its command line outlives this process, nor the directory itself:
 * a process of its own watches a pipe that the system closes when we end, by SIGKILL too.
 * It copies the directory's logs to the folder DBCLUSTER_TEST_LOGS, if that is set.
 * @throws Error if the directory's name does not begin with `dbcluster-test-`. The reaper would refuse it, and nobody would notice
 */
export const startReaper = (directory: string): Reaper => {
  if (!basename(directory).startsWith('dbcluster-test-')) throw new Error(`no reaper cleans ${directory} up`)
  const child = spawn(process.execPath, [REAPER_PROGRAM, directory, process.env.DBCLUSTER_TEST_LOGS ?? ''], {
    env: {},
    stdio: ['pipe', 'ignore', 'ignore'],
    // Ctrl-C reaches the whole group; the reaper must be the one who stays.
    detached: true,
  })
  const exited = new Promise<void>((resolve) => {
    child.once('exit', () => resolve())
    child.once('error', () => resolve())
  })
  child.unref()
  const input = child.stdin as typeof child.stdin & { unref?: () => void }
  input.on('error', () => undefined)
  input.unref?.()
  return {
    reap: () => {
      child.ref()
      input.end()
      return exited
    },
  }
}
