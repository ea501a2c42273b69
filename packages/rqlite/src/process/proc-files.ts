import { type BigIntStats, readFileSync } from 'node:fs'
import { readdir, readFile, readlink, stat } from 'node:fs/promises'
import { basename, dirname, join, resolve } from 'node:path'
import pLimit from 'p-limit'
import { absent } from '../internals/absent.js'
import { raftLogFile } from '../internals/raft-log.js'

/** What /proc tells about one process. */
export interface ProcStat {
  readonly startTime: string
  /** A zombie has ended and only waits for its parent. */
  readonly alive: boolean
}

/** Reads /proc/<pid>/stat (proc(5)); undefined when there is no such process, or no /proc. @throws as {@link absent} does */
export const readProcStat = async (pid: number): Promise<ProcStat | undefined> => {
  try {
    const text = readFileSync(`/proc/${pid}/stat`, 'utf8')
    // The name, in parentheses, may hold spaces and parentheses itself; fields count from after the last one.
    const fields = text.slice(text.lastIndexOf(')') + 2).split(' ')
    const [state = 'X'] = fields
    return { startTime: fields[19] ?? '', alive: state !== 'Z' && state !== 'X' }
  } catch (error) {
    return absent(error)
  }
}

/** The arguments of a process, its own name first; empty when there is no such process. */
export const readProcArguments = async (pid: number): Promise<readonly string[]> => {
  try {
    const text = await readFile(`/proc/${pid}/cmdline`, 'utf8')
    return text === '' ? [] : text.replace(/\0$/, '').split('\0')
  } catch (error) {
    return absent(error) ?? []
  }
}

/** Each read takes several iterations of the event loop. One at a time, a busy node would need a minute for a few hundred processes. */
const READS_AT_ONCE = 64

/** The other processes whose command line ends with this argument; none where there is no /proc. */
export const pidsByLastArgument = async (lastArgument: string): Promise<readonly number[]> => {
  const pids = ((await readdir('/proc').catch(absent)) ?? []).filter((name) => /^\d+$/.test(name)).map(Number)
  const matches = async (pid: number): Promise<boolean> =>
    pid !== process.pid && (await readProcArguments(pid)).at(-1) === lastArgument
  const found = await pLimit(READS_AT_ONCE).map(pids, matches)
  return pids.filter((_, at) => found[at])
}

/** Whether a process is an rqlited on this very directory. In a container, the same path is another directory. */
export const isRqlitedOn = async (pid: number, directory: string): Promise<boolean> =>
  (await readProcArguments(pid)).includes('-raft-addr') &&
  (await seesSameFile(pid, resolve(directory))) &&
  (await runsRqlited(pid, directory))

/** If the directory was deleted, its parent decides. */
const seesSameFile = async (pid: number, path: string): Promise<boolean> => {
  const own = await statOf(path)
  if (own === undefined && dirname(path) !== path) return seesSameFile(pid, dirname(path))
  return isSame(own, await statOf(join(`/proc/${pid}/root`, path)))
}

/** An upgrade may have moved the executable, so its name decides. With another name, it must have the Raft log open. */
const runsRqlited = async (pid: number, directory: string): Promise<boolean> => {
  if (basename((await readlink(`/proc/${pid}/exe`).catch(absent)) ?? '').includes('rqlited')) return true
  const log = await statOf(raftLogFile(dirname(directory)))
  const descriptors = (await readdir(`/proc/${pid}/fd`).catch(absent)) ?? []
  return (await Promise.all(descriptors.map((fd) => statOf(`/proc/${pid}/fd/${fd}`)))).some((open) => isSame(log, open))
}

const statOf = (path: string): Promise<BigIntStats | undefined> => stat(path, { bigint: true }).catch(absent)

const isSame = (one: BigIntStats | undefined, other: BigIntStats | undefined): boolean =>
  one !== undefined && one.dev === other?.dev && one.ino === other.ino
