import type { DatabaseRecord } from '@dbcluster/protocol'

/*
 * The id of a seed has 32 hex digits. If a database is restored under its own name, the first of them are those of the network that made
 * the backup. So the decree shows where the data comes from, in a form that nodes of every level accept.
 */
const NETWORK_CHARS = 12

/** The id of a seed that holds a backup of this network. */
export const withNetwork = (seed: string, network: string | undefined): string =>
  network === undefined ? seed : network.slice(0, NETWORK_CHARS) + seed.slice(NETWORK_CHARS)

/** Whether a decree has this seed, with or without a network. */
export const hasSeed = ({ decree }: DatabaseRecord, seed: string): boolean =>
  decree.seed?.slice(NETWORK_CHARS) === seed.slice(NETWORK_CHARS)

/** Whether a database began from its own backup in this network. */
export const isRestoredFrom = ({ decree }: DatabaseRecord, network: string): boolean =>
  decree.seed?.startsWith(network.slice(0, NETWORK_CHARS)) === true
