import { isIPv4 } from 'node:net'
import { type NetworkInterfaceInfo, networkInterfaces } from 'node:os'
import { type HostPort, isLoopback } from './addresses.js'

/** Chooses the address that a node advertises by default. It prefers an address that other machines can reach to loopback. */
export const chooseAdvertised = (hosts: readonly string[], externalAddresses: readonly string[]): string => {
  const host = hosts.find((candidate) => !isLoopback(candidate)) ?? hosts[0] ?? '127.0.0.1'
  const isWildcard = host === '0.0.0.0' || host === '::'
  if (!isWildcard) return host
  return externalAddresses.find((address) => isIPv4(address) || hosts.includes('::')) ?? '127.0.0.1'
}

/** A host name as a node's name: systems allow more characters than we do. */
export const nameOfHost = (hostName: string): string =>
  hostName
    .replaceAll(/[^A-Za-z0-9._-]/g, '-')
    .replace(/^[._-]+/, '')
    .slice(0, 64) || 'node'

/** The addresses of this machine that others can reach, those of IPv4 first. */
export const findExternalAddresses = (): readonly string[] =>
  ownAddresses()
    .filter(({ internal, scopeid }) => !internal && !scopeid)
    .sort((one, other) => one.family.localeCompare(other.family))
    .map(({ address }) => address)

/**
 * Makes a listener on `0.0.0.0` take IPv6 too, if this machine has it. Only configurations with founders or a public key get
 * that, because the firewalls of others may know IPv4 only.
 */
export const withIpv6 = (at: HostPort): HostPort => (at.host === '0.0.0.0' && hasIpv6() ? { ...at, host: '::' } : at)

/** The same for libp2p, where `::` takes IPv6 only, and so needs a second listener. */
export const withIpv6Listeners = (addresses: readonly string[]): readonly string[] => {
  if (!hasIpv6() || addresses.some((address) => address.startsWith('/ip6/'))) return addresses
  return [...new Set([...addresses, ...addresses.map((address) => address.replace('/ip4/0.0.0.0/', '/ip6/::/'))])]
}

const hasIpv6 = (): boolean => ownAddresses().some(({ family }) => family === 'IPv6')

const ownAddresses = (): readonly NetworkInterfaceInfo[] =>
  Object.values(networkInterfaces()).flatMap((addresses) => addresses ?? [])
