import { dirname, join } from 'node:path'
import { COSTLY_READS, CostlyReads } from '@dbcluster/reader/test-costly-reads'
import { appProgram } from '@dbcluster/testkit'
import { markdownTable } from './report.js'

const HELD_MAX_MS = 20

/** How long each costly read holds the calling thread before it moves. Exits with 1 beyond 20 ms of processor time. */
export const benchCostly = async (runs: number): Promise<string> => {
  const reads = new CostlyReads(join(dirname(appProgram('node')), 'reader.js'))
  const rows: string[][] = []
  // A reader process does not keep this one alive.
  const alive = setInterval(() => undefined, 1_000)
  try {
    for (const [name, read] of Object.entries(COSTLY_READS)) {
      const row = [name]
      for (const isBehindView of [false, true]) {
        let [longestMs, reason] = [0, '']
        for (let run = 0; run < runs; run += 1) {
          const { outcome, heldMs } = await reads.run(read, isBehindView)
          longestMs = Math.max(longestMs, heldMs)
          reason = outcome.startsWith('[') ? 'answered' : outcome
        }
        if (longestMs > HELD_MAX_MS) process.exitCode = 1
        row.push(reason, longestMs.toFixed(1))
      }
      rows.push(row)
    }
  } finally {
    await reads.close()
    clearInterval(alive)
  }
  return `${markdownTable(['read', 'moves for', 'longest, ms', 'behind a view', 'longest, ms'], rows)}\n`
}
