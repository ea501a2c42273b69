import type { DatabaseRecord } from '@dbcluster/protocol'

/*
 * A seed's id has 32 hex digits. If a database is restored under its own name, this many leading digits come from the id of the backup's network.
 * The decree thus records the origin of the data without a new field, which older nodes would refuse.
 */
const NETWORK_CHARS = 12

/** The id of a seed that holds a backup of this network. */
export const withNetwork = (seed: string, network: string | undefined): string =>
  network === undefined ? seed : network.slice(0, NETWORK_CHARS) + seed.slice(NETWORK_CHARS)

/** Whether the decree names this seed, ignoring the digits that may identify a network. */
export const hasSeed = ({ decree }: DatabaseRecord, seed: string): boolean =>
  decree.seed?.slice(NETWORK_CHARS) === seed.slice(NETWORK_CHARS)

/** Whether a database was restored under its own name from a backup of the given network. */
export const isRestoredFrom = ({ decree }: DatabaseRecord, network: string): boolean =>
  decree.seed?.startsWith(network.slice(0, NETWORK_CHARS)) === true
