import { cpSync, renameSync, rmSync } from 'node:fs'
import type { TestNode } from '@dbcluster/testkit'
import { killAll } from './placement.js'

const copyOf = ({ dataDir }: TestNode): string => `${dataDir}-copy`

/** Copies the data directory of a node. A node that runs is frozen meanwhile, with its rqlited, as by a provider's snapshot. */
export const copyDisk = (node: TestNode, to = copyOf(node)): void => {
  const running = node.running ? [node.pid, ...node.rqliteds().map(({ pid }) => pid)] : []
  for (const pid of running) process.kill(pid, 'SIGSTOP')
  try {
    rmSync(to, { recursive: true, force: true })
    cpSync(node.dataDir, to, { recursive: true, filter: (path) => !path.endsWith('.sock') })
  } finally {
    for (const pid of running) process.kill(pid, 'SIGCONT')
  }
}

/** Kills the nodes, and starts each from the copy of its disk. */
export const startFromCopies = async (nodes: readonly TestNode[]): Promise<void> => {
  await Promise.all(nodes.map(killAll))
  for (const node of nodes) {
    rmSync(node.dataDir, { recursive: true, maxRetries: 5 })
    renameSync(copyOf(node), node.dataDir)
  }
  await Promise.all(nodes.map((node) => node.start()))
}
