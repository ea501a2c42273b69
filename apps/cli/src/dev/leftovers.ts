import { readdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { ProcessIdentity as RqlitedIdentity } from '@dbcluster/rqlite'
import { isRunning, LOCK_FILE, type ProcessIdentity } from '@dbcluster/runtime'
import { endProcess } from './processes.js'

/** How long an rqlited without a node may take to end after SIGTERM. It needs milliseconds. */
const RQLITED_GRACE_MS = 3_000

const readJson = async (file: string): Promise<unknown> => {
  try {
    return JSON.parse(await readFile(file, 'utf8'))
  } catch {
    return undefined
  }
}

/** The running process that has locked a data directory, whether or not `dev` started it. */
export const ownerOf = async (dataDir: string): Promise<ProcessIdentity | undefined> => {
  const { pid, startTime } = ((await readJson(join(dataDir, LOCK_FILE))) ?? {}) as Partial<ProcessIdentity>
  if (typeof pid !== 'number' || typeof startTime !== 'string') return undefined
  return isRunning({ pid, startTime }) ? { pid, startTime } : undefined
}

/** Directories of databases below a node's data directory that may have an rqlited. */
const replicaDirectories = async (dataDir: string): Promise<readonly string[]> => {
  const entries = await readdir(dataDir, { withFileTypes: true }).catch(() => [])
  return entries.filter((entry) => entry.isDirectory()).map(({ name }) => join(dataDir, name))
}

/**
 * Ends the rqlited processes of a data directory whose node is gone: a node that was killed leaves them running. The
 * record beside the data identifies each process, and so does the data directory in its arguments.
 * @returns how many processes there were
 */
export const endRqliteds = async (dataDir: string, graceMs = RQLITED_GRACE_MS): Promise<number> => {
  const ended = await Promise.all(
    (await replicaDirectories(dataDir)).map(async (directory) => {
      const record = (await readJson(join(directory, 'process.json'))) as
        | { process?: RqlitedIdentity | null }
        | undefined
      if (record === undefined) return 0
      // A static import would make each command load all that `doctor` uses of the package rqlite.
      const host = (await import('./process-host.js')).createNodeProcessHost()
      const data = join(directory, 'rqlite')
      // A record without a process was written just before a start. Then only the argument identifies the process.
      const known = record.process == null ? undefined : await host.find(record.process, data)
      const running = known === undefined ? await host.findByLastArgument(data, 'rqlited') : [known]
      for (const rqlited of running) {
        rqlited.signal(graceMs > 0 ? 'SIGTERM' : 'SIGKILL')
        const timer = setTimeout(() => rqlited.signal('SIGKILL'), graceMs)
        await rqlited.exited
        clearTimeout(timer)
      }
      return running.length
    }),
  )
  return ended.reduce((sum, count) => sum + count, 0)
}

/** Ends the node of a data directory, which stops its rqliteds, and then the rqliteds that the node left running. */
export const endDataDirectory = async (dataDir: string, nodeGraceMs: number): Promise<number> => {
  const owner = await ownerOf(dataDir)
  if (owner !== undefined) await endProcess(owner, nodeGraceMs)
  return (owner === undefined ? 0 : 1) + (await endRqliteds(dataDir, nodeGraceMs > 0 ? RQLITED_GRACE_MS : 0))
}
