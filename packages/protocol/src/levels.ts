import { DbClusterError } from './errors.js'

/**
 * The newest level that this release knows. A level is a set of messages, fields and stored forms. Schemas are closed, so a node uses a
 * level only when all members of its network know it (docs/upgrading.md).
 *
 * | level | first release | adds |
 * |---|---|---|
 * | 1 | 0.1.0 | |
 * | 2 | 0.2.0 | the message `NODE_LEVEL`; level marks in the store and in the files of replicas |
 * | 3 | 0.3.0 | reports of usage, health and capacity; `peek` in forwarded reads; read leases for followers; open transactions without foreign keys; settings of imports, and `spreadsheet` in exports; views that read the clock; settings in records, with `origin` in decrees and the messages `DATABASE_SETTINGS_*`; zones, disks, repairs and the balancer in the record of a node, and moves of replicas; names that begin with a digit; pages of the inventory; claims and earlier addresses of replicas; places in the record of a node, `waits` in the state of a replica, and drains for a place; the history, images, branches, `expires_at`, and `settings` in decrees |
 * | 4 | 0.4.0 | votes on the guards of a database, and seals that end with their import; ids and lists of jobs, promotions, and previews of restores; sign-ups, and creations on a majority; reserved names; the identity of the backup store; the setting `integer_arguments`; standing leases; live queries; packs of the history and reports on them; encrypted stores; named keys, keys and tokens that end with their database, and erasure; `ALTER COLUMN`, vector indexes and `uuid()` in definitions; idempotency keys; `match` and `exclude` in lists; differences of schemas, `sort` of statements and `minRows` of the history |
 * | 5 | 0.5.0 | proofs in writes, and repairs of replicas that missed one; the outcome of an open transaction; vector indexes with a type in quotes, or with texts that are not JSON; remote reads; hashes of an acceptor's pages; creation by files, with run 0 and replicas without ports; copies of sleeping replicas; embedded replicas, with `sync` in records; stamps of schemas, and `template` and `branchPoint` in decrees; an erasure with copies, and `owners` in decrees; narrow tokens; requests to fill a history |
 * | 6 | 0.6.0 | checksums of replicas, with findings in their states, and comparisons of awake ones; marks and reports of set-backs, ids of lives, and starts in counts; questions about quarantines; `ancestors`, `branchPoints` and `templateGeneration` in decrees, and previews of erasures; heartbeats with only the changed reports; raw requests, instead of remote reads; logs of pages that are saved or handed over at a stop; random values in triggers; the message `NODE_FOUNDING`, and replacements of nodes by name; queries over many databases, and their positions |
 * | 7 | 0.7.0 | `uncompared` in the state of a replica; fences around replaced databases, and forced promotions; `lifeEnd` in records, and `earlierEndMs` in decrees; positions in the live queries of narrow tokens; questions about the ends of logs in quarantine; purges of the nodes' files; shared logs |
 */
export const LEVEL = 7

/** The level of the last release. A node serves only in a network that has this level at least. */
export const OLDEST_LEVEL = 6

/** How to upgrade a network that is below {@link OLDEST_LEVEL}. */
export const UPGRADE_ADVICE =
  'upgrade the nodes one at a time to each release up to 0.6.0 first, or stop all nodes and start the new release on all of them (docs/upgrading.md)'

// Nodes of level 6 need the constants of level 7 below. They go, with all branches on them, in the release after 0.7.0.

/** The level from which a record has the time at which the last life of its name ended. */
export const LIFE_END_LEVEL = 7

/** The level from which a replica reports that it cannot be compared with the others. */
export const UNCOMPARED_LEVEL = 7

/** The level from which a node gives a position to the forwarded run of a narrow token's live query. */
export const NARROW_POSITION_LEVEL = 7

/** The level from which a node says where the logs in its quarantine end. */
export const LOG_END_LEVEL = 7

/** The level from which shared logs exist. */
export const SHARED_LOG_LEVEL = 7

/** The level of a node that announces none, and of data without a mark. */
export const FIRST_LEVEL = 1

/** A version as a node announces it in `NodeInfo.version`: `0.2.0+2`. Release 0.1.0 would refuse a field for the level. */
export const announceVersion = (version: string, level: number = LEVEL): string => `${version}+${level}`

/** The release and the level in `NodeInfo.version`. */
export const readVersion = (announced: string): { readonly version: string; readonly level: number } => {
  const [, version = announced, level = FIRST_LEVEL] = /^(.*)\+([1-9]\d{0,8})$/.exec(announced) ?? []
  return { version, level: Number(level) }
}

/** The error for a network, a store or a file above the level that this node knows. @param what such as `the file /data/level.json` */
export const versionTooOld = (what: string, level: number, known: number = LEVEL): DbClusterError =>
  new DbClusterError('VERSION_TOO_OLD', `${what} has level ${level}, and this release knows only level ${known}`, {
    hint: 'no data is lost: install the release that the other nodes run, or a newer one, and start this node again (docs/upgrading.md)',
    details: { level, known },
  })
