import { statfsSync } from 'node:fs'
import { tmpdir } from 'node:os'
import type { TestCluster } from '@dbcluster/testkit'
import { processTree } from '../processor-time.js'
import { memoryOf } from '../resident.js'

const POLL_EVERY_MS = 200

/** The most memory on any one node, and the most disk space of all nodes, in bytes. */
export type Peaks = Record<'node' | 'helpers' | 'rqlited' | 'disk', number>

/** Free space where test clusters keep their data. */
export const freeDiskBytes = (): number => {
  const { bavail, bsize } = statfsSync(tmpdir())
  return bavail * bsize
}

/** Updates `peaks` until it is disposed. @param freeBytes the free disk space before the run */
export const watchPeaks = ({ nodes }: TestCluster, freeBytes: number): Disposable & { readonly peaks: Peaks } => {
  const peaks = { node: 0, helpers: 0, rqlited: 0, disk: 0 }
  const raise = (kind: keyof Peaks, pids: readonly number[]): void => {
    const bytes = pids.reduce((sum, pid) => sum + memoryOf(pid), 0)
    peaks[kind] = Math.max(peaks[kind], bytes)
  }
  const poll = (): void => {
    peaks.disk = Math.max(peaks.disk, freeBytes - freeDiskBytes())
    for (const node of nodes.filter(({ running }) => running)) {
      const [, ...below] = processTree(node.pid)
      const rqliteds = node.rqliteds().map(({ pid }) => pid)
      const helpers = below.filter((pid) => !rqliteds.includes(pid))
      raise('node', [node.pid])
      raise('helpers', helpers)
      raise('rqlited', rqliteds)
    }
  }
  poll()
  const timer = setInterval(poll, POLL_EVERY_MS)
  return { peaks, [Symbol.dispose]: () => clearInterval(timer) }
}
