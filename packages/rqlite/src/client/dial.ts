import { once } from 'node:events'
import { connect } from 'node:net'
import { connect as connectTls } from 'node:tls'
import type { ReplicaSpec } from '../arguments/replica-spec.js'
import { raftClientTls } from './raft-tls.js'

/** The default connection timeout. It is long enough for any network on which Raft can work. */
const DIAL_LIMIT_MS = 2_000

export interface Address {
  readonly host: string
  readonly port: number
}

/**
 * The result of connecting to a Raft port.
 * - `up`: the expected process listens on the port
 * - `silent`: a process accepted the connection, but did not identify itself in time
 * - `absent`: no process listens on the port, or the wrong process does
 */
export type DialOutcome = 'up' | 'silent' | 'absent'

/**
 * Tests whether a replica listens on a Raft port. Checks the listener's certificate, because another database may have taken over the port.
 * @param sibling the spec of any replica of the expected database, for the certificate check. Without it, any listener counts as `up`
 */
export const dial = async (to: Address, sibling?: ReplicaSpec, limitMs = DIAL_LIMIT_MS): Promise<DialOutcome> => {
  const signal = AbortSignal.timeout(limitMs)
  let socket = connect(to).on('error', () => undefined)
  let isConnected = false
  try {
    await once(socket, 'connect', { signal })
    isConnected = true
    const tls = sibling && raftClientTls(sibling)
    if (tls === undefined) return 'up'
    socket = connectTls({ socket, ...tls }).on('error', () => undefined)
    await once(socket, 'secureConnect', { signal })
    return 'up'
  } catch {
    return isConnected && signal.aborted ? 'silent' : 'absent'
  } finally {
    socket.destroy()
  }
}

/** Where a node reaches the Raft port of its own replica. Its advertised address may not lead back from behind a NAT. */
export const ownAddress = ({ raftHost, raftListenHost = raftHost, raftPort }: ReplicaSpec): Address => ({
  // rqlited takes both families on either wildcard.
  host: raftListenHost === '0.0.0.0' || raftListenHost === '::' ? '127.0.0.1' : raftListenHost,
  port: raftPort,
})

/** Splits a Raft address, `host:port`. */
export const addressOf = (address: string): Address => {
  const { hostname, port } = new URL(`tcp://${address}`)
  return { host: hostname.replace(/^\[|\]$/g, ''), port: Number(port) }
}
