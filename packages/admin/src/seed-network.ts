import type { DatabaseRecord } from '@dbcluster/protocol'

/** How many leading hex digits of a seed's id can hold a network id. A seed is the file that a database was created from. */
const NETWORK_CHARS = 12

/**
 * Overwrites the first digits of a seed file's id with those of `network`. A restored database thereby records which network made its backup.
 */
export const withNetwork = (seed: string, network: string | undefined): string =>
  network === undefined ? seed : network.slice(0, NETWORK_CHARS) + seed.slice(NETWORK_CHARS)

/** Whether a database was created from the seed file with this id. The first digits are not compared, because `withNetwork` may replace them. */
export const hasSeed = ({ decree }: DatabaseRecord, seed: string): boolean =>
  decree.seed?.slice(NETWORK_CHARS) === seed.slice(NETWORK_CHARS)

/** Whether a database was restored under its own name from a backup of the given network. */
export const isRestoredFrom = ({ decree }: DatabaseRecord, network: string): boolean =>
  decree.seed?.startsWith(network.slice(0, NETWORK_CHARS)) === true
