import { isIP } from 'node:net'
import { type Multiaddr, multiaddr } from '@multiformats/multiaddr'
import { BOUNDS } from '../bounds.js'

/**
 * The addresses that a node tells others: its advertised host first, because that outlives a change of IP addresses.
 * Loopback is left out, because on another machine it leads to another process.
 * @param listening the addresses of all listeners, each with `/p2p/…`
 */
export const announcedAddresses = (listening: readonly Multiaddr[], host: string | undefined): Multiaddr[] => {
  const [first] = listening
  if (host === undefined || first === undefined || isLoopbackHost(host)) return [...listening]
  const external = listening.filter((address) => !isLoopback(address))
  const family = isIP(host) === 0 ? 'dns' : `ip${isIP(host)}`
  const listener = listening.find((address) => hostOf(address) === host) ?? external[0] ?? first
  const advertised = listener.toString().replace(/^\/\w+\/[^/]+/, `/${family}/${host}`)
  const others = (external.length > 0 ? external : listening).map(String)
  return [...new Set([advertised, ...others])].slice(0, BOUNDS.addressesPerPeer).map((text) => multiaddr(text))
}

/** Sorts the addresses of a peer for a dial, and otherwise keeps their order. */
export const loopbackLast = (one: Multiaddr, other: Multiaddr): -1 | 0 | 1 => {
  if (isLoopback(one) === isLoopback(other)) return 0
  return isLoopback(one) ? 1 : -1
}

const isLoopback = (address: Multiaddr): boolean => isLoopbackHost(hostOf(address))

const hostOf = (address: Multiaddr): string => address.getComponents()[0]?.value ?? ''

const isLoopbackHost = (host: string): boolean => host === '::1' || host === 'localhost' || /^127\.[\d.]+$/.test(host)
