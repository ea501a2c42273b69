import { DbClusterError } from '@dbcluster/protocol/client'
import type { Ledger } from './ledger.js'
import type { PreparedMigration } from './prepare-migration.js'

/** What may differ between the migrations and a database's record of them. */
export interface MigrationRules {
  /** Applies a migration although the database has a later migration. @default false */
  readonly allowOutOfOrder?: boolean | undefined
  /** Applies migrations although the database has others that are not among those given. @default false */
  readonly allowMissing?: boolean | undefined
  /** Lets migrations drop or empty a table with rows in a database that has no record of migrations. @default false */
  readonly allowDrop?: boolean | undefined
  /** Changed migrations whose new hash is recorded. They do not run again. @default none */
  readonly acceptChanged?: readonly string[] | undefined
  /**
   * A database that has tables and has recorded no migration already has all up to this one: they are recorded, and do not run.
   * @default all run
   */
  readonly baseline?: string | undefined
}

/** How a database stands to the migrations. All lists hold names. */
export interface MigrationStatus {
  /** The database has them. */
  readonly applied: readonly string[]
  /** They would run, in this order. */
  readonly pending: readonly string[]
  /** They would be recorded without running, because of `baseline`, `acceptChanged`, or the record of another tool. */
  readonly toRecord: readonly string[]
  /** They were applied with other statements than they have now. */
  readonly changed: readonly string[]
  /** They are pending, and the database has a later migration. */
  readonly outOfOrder: readonly string[]
  /** The database has them, and they are not among those given. */
  readonly missing: readonly string[]
  /** What `apply` would throw instead of changing anything. */
  readonly conflict?: DbClusterError
}

/** Names that a message lists. */
const SHOWN_NAMES = 5

/** Compares migrations with a ledger. The database also has those in `assumed`. @param rules with names of migrations */
export const compare = (
  migrations: readonly PreparedMigration[],
  { ledger, assumed }: { readonly ledger: Ledger; readonly assumed?: ReadonlySet<string> },
  rules: MigrationRules,
): MigrationStatus => {
  const names = migrations.map(({ name }) => name)
  const given = new Set(names)
  const lacks = (name: string): boolean => !ledger.has(name) && assumed?.has(name) !== true
  const applied = names.filter((name) => ledger.has(name))
  const differing = migrations.flatMap(({ name, sha256 }) => ((ledger.get(name) ?? sha256) === sha256 ? [] : name))
  const isAccepted = (name: string): boolean => rules.acceptChanged?.includes(name) === true
  const last = names.filter((name) => !lacks(name)).at(-1)
  const status = {
    applied,
    pending: names.filter(lacks),
    toRecord: [...names.filter((name) => !ledger.has(name) && !lacks(name)), ...differing.filter(isAccepted)],
    changed: differing.filter((name) => !isAccepted(name)),
    outOfOrder: names.slice(0, last === undefined ? 0 : names.indexOf(last)).filter(lacks),
    missing: [...ledger.keys()].filter((name) => !given.has(name)),
  }
  const conflict = conflictOf(status, rules, last)
  return conflict === undefined ? status : { conflict, ...status }
}

const conflictOf = (status: MigrationStatus, rules: MigrationRules, last?: string): DbClusterError | undefined => {
  const { pending, changed, outOfOrder, missing } = status
  const conflict = (message: string, hint: string): DbClusterError =>
    new DbClusterError('CONFLICT', message, { hint, details: { changed, outOfOrder, missing } })
  if (changed.length > 0) {
    return conflict(
      `${listed(changed)} changed after this database got it`,
      'undo the change, and put it into a new migration; or record the new text without running it: --accept-changed, in the SDK acceptChanged',
    )
  }
  // Without pending ones, this is an earlier release of the application. With them, a renamed migration would run a second time.
  if (missing.length > 0 && pending.length > 0 && rules.allowMissing !== true) {
    return conflict(
      `this database has ${listed(missing)}, which the migrations lack`,
      'bring the file back under its old name; if it was removed on purpose: --allow-missing, in the SDK allowMissing',
    )
  }
  if (outOfOrder.length === 0 || rules.allowOutOfOrder === true) return undefined
  return conflict(
    `${listed(outOfOrder)} comes before ${last}, which this database already has`,
    'give it a higher number if no database has it yet; or apply it now: --allow-out-of-order, in the SDK allowOutOfOrder',
  )
}

/** The first names of a list. */
export const listed = (names: readonly string[]): string =>
  names.slice(0, SHOWN_NAMES).join(', ') + (names.length > SHOWN_NAMES ? ` and ${names.length - SHOWN_NAMES} more` : '')
