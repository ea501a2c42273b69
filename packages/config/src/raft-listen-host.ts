import { isIP } from 'node:net'
import { isLoopback, parseMultiaddr } from './addresses.js'
import type { NodeConfig } from './node-config.js'

/**
 * The local address on which Raft listens. That is the advertised address if it is one of this machine. A name may not
 * resolve yet, and the address of a NAT is not local, so for those Raft listens where libp2p does.
 * @param canBind whether a host leads to an address of this machine
 */
export const chooseRaftListenHost = async (
  { advertiseAddress, listenAddresses }: Pick<NodeConfig['node'], 'advertiseAddress' | 'listenAddresses'>,
  canBind: (host: string) => Promise<boolean>,
): Promise<string> => {
  if (isLoopback(advertiseAddress)) return advertiseAddress
  const hosts = listenAddresses.flatMap((address) => parseMultiaddr(address)?.host ?? [])
  const wildcard = ['::', '0.0.0.0'].find((host) => hosts.includes(host))
  if (wildcard !== undefined && isIP(advertiseAddress) === 0) return wildcard
  if (await canBind(advertiseAddress)) return advertiseAddress
  return wildcard ?? hosts.find((host) => !isLoopback(host)) ?? hosts[0] ?? advertiseAddress
}
