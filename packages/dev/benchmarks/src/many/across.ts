import { createClient } from '@dbcluster/client'
import type { ManyFleet } from './many-fleet.js'
import type { Row } from './measure-rows.js'
import { oneWakeMs } from './one-wake.js'
import { progress } from './progress.js'

/** The target is 20 wakes for 1,000 databases. */
const DATABASES_PER_WAKE = 50
/** A database that fell asleep during an election cannot be read without a wake. The row fails if a larger share did. */
const UNREADABLE_SHARE_MAX = 0.005

/** One query over all sleeping databases, with the SDK's defaults. The slowest run counts. The row fails if it wakes one. */
export const acrossRow = (fleet: ManyFleet): Row => ({
  title: `one query over ${fleet.config.sleepers} sleeping databases, to one wake`,
  unit: 'ms',
  target: { max: fleet.config.sleepers / DATABASES_PER_WAKE },
  measure: async (figures) => {
    const { ours, databases } = await fleet.asleep(fleet.config.sleepers)
    figures.base = await oneWakeMs(fleet)
    await using client = createClient({ url: ours.nodes[0]?.url ?? '', apiKey: ours.key })
    for (let run = 0; run < fleet.config.runs; run++) {
      const beganAtMs = performance.now()
      let [count, unreadable] = [0, 0]
      for await (const result of client.databases.query({ match: ['*'] }, 'SELECT count(*) FROM users')) {
        if (result.error === undefined) count += result.rows.length
        else if (result.error.details?.asleep === true) unreadable += 1
        else throw result.error
      }
      const tookMs = performance.now() - beganAtMs
      if (count + unreadable < databases.length || unreadable > UNREADABLE_SHARE_MAX * databases.length)
        throw new Error(`${count} of ${databases.length} databases gave their row, and ${unreadable} need a wake`)
      progress(`  ${count} databases in ${tookMs.toFixed(0)} ms; ${unreadable} need a wake`)
      figures.value = Math.max(figures.value ?? 0, tookMs)
    }
    await fleet.checkProcesses()
  },
})
