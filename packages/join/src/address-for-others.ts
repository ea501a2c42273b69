import { isIP } from 'node:net'

/**
 * The multiaddr by which other machines reach a node. A node that listens everywhere has one for each interface.
 * @param host its `node.advertise_address`
 */
export const addressForOthers = (multiaddrs: readonly string[], host: string): string | undefined => {
  const last = multiaddrs.at(-1)
  if (host !== '' && isIP(host) === 0) return last?.replace(/^\/\w+\/[^/]+/, `/dns/${host}`)
  return multiaddrs.find((multiaddr) => multiaddr.split('/')[2] === host) ?? last
}
