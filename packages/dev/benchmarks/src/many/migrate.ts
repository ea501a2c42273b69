import { runMigrate, writeMigration } from '../migrate-command.js'
import { inGroups } from '../throughput/clusters.js'
import { type ManyFleet, MIGRATED } from './many-fleet.js'
import type { Row } from './measure-rows.js'
import { oneWakeMs } from './one-wake.js'
import { progress } from './progress.js'

const MIGRATION = "ALTER TABLE users ADD COLUMN tier TEXT NOT NULL DEFAULT 'free';\n"
const CHECK = { sql: 'SELECT tier FROM users WHERE id = 1' }

/** One run of the real command with its defaults, beside writes that wake one database. */
export const migrateRow = (fleet: ManyFleet): Row => ({
  title: `a migration of ${fleet.config.migrations} sleeping databases: time for each, to one wake`,
  unit: 'ms',
  target: { max: 1.5 },
  measure: async (figures) => {
    const { ours, databases } = await fleet.asleep(fleet.config.migrations)
    const url = ours.nodes[0]?.url ?? ''
    figures.base = await oneWakeMs(fleet)
    progress(`  one wake: ${figures.base.toFixed(0)} ms; the migration begins`)

    await writeMigration(ours, '0001_tier.sql', MIGRATION)
    const { end, migrated, lastLine, seconds } = await runMigrate(ours, ['--match', MIGRATED, '--url', url])
    if (end !== 0 || migrated !== databases.length)
      throw new Error(`migrate ended with ${end} after ${migrated} databases: ${lastLine}`)
    figures.value = (1_000 * seconds) / migrated
    progress(`  ${migrated} databases in ${seconds.toFixed(1)} s`)

    fleet.noteWoken(databases)
    await fleet.asleep(0)
    await inGroups(databases, async (database) => {
      const { rows } = await ours.ask(0, { op: 'query', database, statement: CHECK, consistency: 'weak' })
      if (rows[0]?.[0] !== 'free') throw new Error(`${database} lacks the migration`)
    })
  },
})
