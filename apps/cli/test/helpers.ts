import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { createLogger } from '@dbcluster/runtime'
import { DevCluster, type DevClusterInit } from '../src/dev/cluster.js'

const STAND_IN = fileURLToPath(new URL('./fixtures/stand-in-node.mjs', import.meta.url))

/** Processes whose arguments name a directory. */
export const processesIn = (directory: string): readonly number[] =>
  readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name))
    .map(Number)
    .filter((pid) => {
      try {
        return pid !== process.pid && readFileSync(`/proc/${pid}/cmdline`, 'utf8').includes(directory)
      } catch {
        return false
      }
    })

/** A place for clusters of stand-ins; `dispose` ends whatever a failed test has left in it. */
export const createPlayground = () => {
  const directory = mkdtempSync(join(tmpdir(), 'dbcluster-cli-'))
  const said: string[] = []
  const say = (text: string): void => void said.push(text)
  const clusters: DevCluster[] = []
  return {
    directory,
    said,
    cluster: (init: Partial<DevClusterInit> = {}): DevCluster => {
      const cluster = new DevCluster(
        { directory, sets: [], env: process.env, nodeProgram: STAND_IN, ...init },
        { logger: createLogger({ level: 'error' }), say, warn: say, onSpawned: () => undefined },
      )
      clusters.push(cluster)
      return cluster
    },
    dispose: async (): Promise<void> => {
      await Promise.all(clusters.map((cluster) => cluster.kill()))
      for (const pid of processesIn(directory)) process.kill(pid, 'SIGKILL')
      rmSync(directory, { recursive: true, force: true })
    },
  }
}
