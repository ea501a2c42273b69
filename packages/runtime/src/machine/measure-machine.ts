import { statSync } from 'node:fs'
import { stat } from 'node:fs/promises'
import { availableParallelism, hostname, totalmem } from 'node:os'
import { dirname, join } from 'node:path'
import { diskSpace } from '@dbcluster/base'
import { numberOf, readText } from './read-text.js'

/** What this process and its children may use. Processes that report the same `pool` share that resource. */
export interface Machine {
  /** `freeBytes` includes caches that the kernel can drop. It is null where the system does not report that. */
  readonly memory: { readonly pool: string; readonly totalBytes: number; readonly freeBytes: number | null }
  readonly processor: { readonly pool: string; readonly cores: number }
  /** `totalBytes` leaves out the blocks that the file system reserves for root. */
  readonly disk: { readonly pool: string; readonly totalBytes: number; readonly freeBytes: number }
}

/**
 * Memory and processors of this machine, within the limits of this process's cgroups (version 1 or 2), and the disk of a directory.
 * @param root contains `proc` and `sys`
 * @throws Error when the directory does not exist
 */
export const measureMachine = async (directory: string, root = '/'): Promise<Machine> => {
  // Containers on one machine have different host names, but the same boot id.
  const id = readText(join(root, 'proc/sys/kernel/random/boot_id')).trim() || hostname()
  const [{ dev }, { freeBytes, usedBytes }] = await Promise.all([stat(directory), diskSpace(directory)])
  return {
    memory: memoryOf(root, id),
    processor: processorOf(root, id),
    disk: { pool: `${id}/${dev}`, totalBytes: usedBytes + freeBytes, freeBytes },
  }
}

/** The memory of {@link measureMachine}. `process.availableMemory()` does not serve: in a cgroup it counts cached files as used, and a node's databases fill the cache. */
export const memoryOf = (root: string, id: string): Machine['memory'] => {
  const info = readText(join(root, 'proc/meminfo'))
  const [totalKiB, freeKiB] = [numberOf(info, 'MemTotal'), numberOf(info, 'MemAvailable')]
  if (totalKiB === undefined || freeKiB === undefined) return { pool: id, totalBytes: totalmem(), freeBytes: null }
  const whole = { pool: id, totalBytes: totalKiB * 1024, freeBytes: freeKiB * 1024 }
  const group = tightestGroup(root, 'memory', (path) =>
    Number(readText(join(path, 'memory.max')) || readText(join(path, 'memory.limit_in_bytes'))),
  )
  if (group === undefined || group.limit >= whole.totalBytes) return whole
  const use = readText(join(group.path, 'memory.stat'))
  const usedBytes = numberOf(use, 'anon') ?? numberOf(use, 'total_rss') ?? 0
  const freeBytes = Math.max(0, Math.min(whole.freeBytes, group.limit - usedBytes))
  return { pool: `${id}/${group.id}`, totalBytes: group.limit, freeBytes }
}

const processorOf = (root: string, id: string): Machine['processor'] => {
  const allowed = /^Cpus_allowed_list:\s+(\S+)/m.exec(readText(join(root, 'proc/self/status')))?.[1]
  // Newer versions of Node.js round a cgroup's quota into `availableParallelism()`.
  const cores = allowed === undefined ? availableParallelism() : onlineAmong(root, allowed)
  const group = tightestGroup(root, 'cpu', (path) => {
    const read = (file: string): string => readText(join(path, file))
    const text = read('cpu.max') || `${read('cpu.cfs_quota_us')} ${read('cpu.cfs_period_us')}`
    const [quota, period] = text.split(/\s+/)
    return Number(quota) / Number(period)
  })
  if (group === undefined || group.limit >= cores) return { pool: `${id}/${allowed ?? ''}`, cores }
  return { pool: `${id}/${group.id}`, cores: group.limit }
}

/** How many processors of a list such as `0-3,8` are online. */
const onlineAmong = (root: string, list: string): number => {
  const expand = (text: string): readonly number[] =>
    [...text.matchAll(/(\d+)(?:-(\d+))?/g)].flatMap(([, from, to = from]) =>
      Array.from({ length: Number(to) - Number(from) + 1 }, (_, at) => Number(from) + at),
    )
  const online = new Set(expand(readText(join(root, 'sys/devices/system/cpu/online'))))
  return expand(list).filter((processor) => online.has(processor)).length || availableParallelism()
}

interface Group {
  readonly path: string
  readonly id: number
  readonly limit: number
}

/** Of this process's cgroup and its ancestors, the one with the lowest limit (cgroups(7)). A limit that is not a positive number is none. */
const tightestGroup = (root: string, controller: string, limitOf: (path: string) => number): Group | undefined => {
  const { mount, own } = groupPathOf(root, controller)
  let tightest: Group | undefined
  for (let path = own; path.startsWith(mount); path = dirname(path)) {
    const limit = limitOf(path)
    if (!(limit > 0) || limit > (tightest?.limit ?? limit)) continue
    // In a container the path is always `/`. The inode is the same from everywhere.
    tightest = { path, limit, id: statSync(path).ino }
  }
  return tightest
}

/** The folder of this process's cgroup for a controller, and the mount that it lies in. */
export const groupPathOf = (root: string, controller: string): { readonly mount: string; readonly own: string } => {
  const text = readText(join(root, 'proc/self/cgroup'))
  const lines = [...text.matchAll(/^\d+:([^:]*):(\/.*)$/gm)]
  const ofVersion1 = lines.find(([, controllers = '']) => controllers.split(',').includes(controller))
  const mount = join(root, 'sys/fs/cgroup', ofVersion1 === undefined ? '' : controller)
  const own = (ofVersion1 ?? lines.find(([, controllers]) => controllers === ''))?.[2] ?? '/'
  return { mount, own: join(mount, own) }
}
