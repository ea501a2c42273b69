import type { Client, MigrateOptions, MigrationStatus, Migrations } from '@dbcluster/client'
import { type DbClusterError, type ListFilters, toDbClusterError } from '@dbcluster/protocol'

/** The result of inspecting or migrating one database. The lists identify migrations by their names. */
export interface Outcome {
  readonly database: string
  /** The migrations that this command has applied. They are listed even if a later migration failed. */
  readonly applied: readonly string[]
  /** The migrations that this command has recorded as applied, without executing them. */
  readonly recorded: readonly string[]
  /** The migrations that were applied to the database, but are not in the migrations folder. */
  readonly missing: readonly string[]
  readonly notes?: readonly string[] | undefined
  /** Set only with `--status` or `--dry-run`. */
  readonly status?: MigrationStatus
  readonly error?: DbClusterError
}

const NOTHING = { applied: [], recorded: [], missing: [] }

/** The inputs for inspecting or migrating a database. */
export interface Job {
  readonly client: Client
  readonly migrations: Migrations
  readonly options: MigrateOptions
}

/** Reads the migration status of a database. Never throws. */
export const inspectOne = async ({ client, migrations, options }: Job, database: string): Promise<Outcome> => {
  try {
    return withStatus(database, await migrations.status(await client.database(database, { open: false }), options))
  } catch (error) {
    return { ...NOTHING, database, error: toDbClusterError(error) }
  }
}

/** Reads the migration status of all selected databases, with one query that the nodes run. */
export async function* inspectAll({ client, migrations, options }: Job, filters: ListFilters): AsyncGenerator<Outcome> {
  for await (const { database, status, error } of migrations.statusOfAll(client, filters, options))
    yield error === undefined ? withStatus(database, status) : { ...NOTHING, database, error }
}

const withStatus = (database: string, status: MigrationStatus): Outcome => {
  const { missing, conflict } = status
  return { ...NOTHING, database, missing, status, ...(conflict && { error: conflict }) }
}

/** Applies the pending migrations to a database. Returns an error as part of the outcome, and never throws. */
export const migrateOne = async ({ client, migrations, options }: Job, database: string): Promise<Outcome> => {
  const applied: string[] = []
  try {
    const db = await client.database(database, { open: false })
    const onApplied = (name: string): void => void applied.push(name)
    const { recorded, missing, woke, notes } = await migrations.apply(db, { ...options, create: false, onApplied })
    // Put a database that the migration woke back to sleep, because nodes limit how many are awake. If it is in use, it just stays awake.
    if (woke) await db.hibernate().catch(() => undefined)
    return { database, applied, recorded, missing, notes }
  } catch (error) {
    return { ...NOTHING, database, applied, error: toDbClusterError(error) }
  }
}
