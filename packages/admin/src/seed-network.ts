import type { DatabaseRecord } from '@dbcluster/protocol'

/*
 * The length of the network prefix in the id of a seed file, which has 32 hex digits. When a database is restored under its own name,
 * this prefix records which network made the backup. The seed id is used for this because it is already part of the database's metadata.
 * A separate field would be refused by older nodes.
 */
const NETWORK_CHARS = 12

/** Replaces the first digits of a seed's id with those of `network`, to record which network the backup came from. */
export const withNetwork = (seed: string, network: string | undefined): string =>
  network === undefined ? seed : network.slice(0, NETWORK_CHARS) + seed.slice(NETWORK_CHARS)

/** Whether a database was created from the seed file with this id. Ignores the first digits of the id, which may identify a network. */
export const hasSeed = ({ decree }: DatabaseRecord, seed: string): boolean =>
  decree.seed?.slice(NETWORK_CHARS) === seed.slice(NETWORK_CHARS)

/** Whether a database was restored under its own name from a backup of the given network. */
export const isRestoredFrom = ({ decree }: DatabaseRecord, network: string): boolean =>
  decree.seed?.startsWith(network.slice(0, NETWORK_CHARS)) === true
