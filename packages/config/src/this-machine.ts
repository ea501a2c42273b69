import { networkInterfaces } from 'node:os'
import { isLoopback } from './addresses.js'

/** Chooses the address that a node advertises by default. It prefers an address that other machines can reach to loopback. */
export const chooseAdvertised = (hosts: readonly string[], externalAddresses: readonly string[]): string => {
  const host = hosts.find((candidate) => !isLoopback(candidate)) ?? hosts[0] ?? '127.0.0.1'
  const isWildcard = host === '0.0.0.0' || host === '::'
  return isWildcard ? (externalAddresses[0] ?? '127.0.0.1') : host
}

/** A host name as a node's name: systems allow more characters than we do. */
export const nameOfHost = (hostName: string): string =>
  hostName
    .replaceAll(/[^A-Za-z0-9._-]/g, '-')
    .replace(/^[._-]+/, '')
    .slice(0, 64) || 'node'

/** The IPv4 addresses of this machine, without loopback. */
export const findExternalAddresses = (): readonly string[] =>
  Object.values(networkInterfaces())
    .flatMap((addresses) => addresses ?? [])
    .filter(({ family, internal }) => family === 'IPv4' && !internal)
    .map(({ address }) => address)
