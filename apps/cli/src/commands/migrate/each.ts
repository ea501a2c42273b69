import type { Client, MigrateOptions, MigrationStatus, Migrations } from '@dbcluster/client'
import { type DbClusterError, toDbClusterError } from '@dbcluster/protocol'

/** What was found in one database, or done to it. All lists hold names of migrations. */
export interface Outcome {
  readonly database: string
  /** This run has applied them, also if a later one has failed. */
  readonly applied: readonly string[]
  /** This run has recorded them without running them. */
  readonly recorded: readonly string[]
  /** The database has them, and the folder does not. */
  readonly missing: readonly string[]
  readonly notes?: readonly string[] | undefined
  /** Only of a run that changes nothing. */
  readonly status?: MigrationStatus
  readonly error?: DbClusterError
}

const NOTHING = { applied: [], recorded: [], missing: [] }

/** What is needed to work on one database. */
export interface Job {
  readonly client: Client
  readonly migrations: Migrations
  readonly options: MigrateOptions
}

/** Reads how a database stands. Never throws. */
export const inspectOne = async ({ client, migrations, options }: Job, database: string): Promise<Outcome> => {
  try {
    const status = await migrations.status(await client.database(database, { open: false }), options)
    const { missing, conflict } = status
    return { ...NOTHING, database, missing, status, ...(conflict && { error: conflict }) }
  } catch (error) {
    return { ...NOTHING, database, error: toDbClusterError(error) }
  }
}

/** Applies what a database lacks. Never throws. */
export const migrateOne = async ({ client, migrations, options }: Job, database: string): Promise<Outcome> => {
  const applied: string[] = []
  try {
    const db = await client.database(database, { open: false })
    const onApplied = (name: string): void => void applied.push(name)
    const { recorded, missing, woke, notes } = await migrations.apply(db, { ...options, create: false, onApplied })
    // Otherwise thousands of idle databases would push out those in use. A database that is in use by now refuses, and stays awake.
    if (woke) await db.hibernate().catch(() => undefined)
    return { database, applied, recorded, missing, notes }
  } catch (error) {
    return { ...NOTHING, database, applied, error: toDbClusterError(error) }
  }
}
