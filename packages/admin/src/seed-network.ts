import type { DatabaseRecord } from '@dbcluster/protocol'

/*
 * The length of the network prefix in a seed id. A seed id has 32 hex digits, and names the file that a database was created from.
 * When a database is restored under its own name, the prefix identifies the network that made the backup.
 * A separate metadata field for the network is not possible, because older nodes would refuse it.
 */
const NETWORK_CHARS = 12

/** Replaces the first digits of a seed's id with those of `network`, to record which network the backup came from. */
export const withNetwork = (seed: string, network: string | undefined): string =>
  network === undefined ? seed : network.slice(0, NETWORK_CHARS) + seed.slice(NETWORK_CHARS)

/** Whether a database was created from the seed file with this id. The first digits are not compared, because `withNetwork` may replace them. */
export const hasSeed = ({ decree }: DatabaseRecord, seed: string): boolean =>
  decree.seed?.slice(NETWORK_CHARS) === seed.slice(NETWORK_CHARS)

/** Whether a database was restored under its own name from a backup of the given network. */
export const isRestoredFrom = ({ decree }: DatabaseRecord, network: string): boolean =>
  decree.seed?.startsWith(network.slice(0, NETWORK_CHARS)) === true
