import type { DatabaseRecord } from '@dbcluster/protocol'

/*
 * How many of a seed id's 32 hex digits can store a network id. A seed is the file that a database was created from.
 * When a database is restored under its original name, these leading digits identify the network that made the backup.
 * The network id has no metadata field of its own, because nodes with an older release would refuse an unknown field.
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
