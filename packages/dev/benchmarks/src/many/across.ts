import { createClient } from '@dbcluster/client'
import type { Fleet } from './fleet.js'
import type { Row } from './measure-rows.js'
import { oneWakeMs } from './one-wake.js'
import { progress } from './progress.js'

/** The target is 20 wakes for 1,000 databases. */
const DATABASES_PER_WAKE = 50

/** One query over all sleeping databases, with the SDK's defaults. The slowest run counts. The row fails if it wakes one. */
export const acrossRow = (fleet: Fleet): Row => ({
  title: `one query over ${fleet.config.sleepers} sleeping databases, to one wake`,
  unit: 'ms',
  target: { max: fleet.config.sleepers / DATABASES_PER_WAKE },
  measure: async (figures) => {
    const { ours, databases } = await fleet.asleep(fleet.config.sleepers)
    figures.base = await oneWakeMs(fleet)
    await using client = createClient({ url: ours.nodes[0]?.url ?? '', apiKey: ours.key })
    for (let run = 0; run < fleet.config.runs; run++) {
      const beganAtMs = performance.now()
      let count = 0
      for await (const result of client.databases.query({ match: ['*'] }, 'SELECT count(*) FROM users')) {
        if (result.error !== undefined) throw result.error
        count += result.rows.length
      }
      const tookMs = performance.now() - beganAtMs
      if (count < databases.length) throw new Error(`${count} of ${databases.length} databases gave their row`)
      progress(`  ${count} databases in ${tookMs.toFixed(0)} ms`)
      figures.value = Math.max(figures.value ?? 0, tookMs)
    }
    await fleet.checkProcesses()
  },
})
