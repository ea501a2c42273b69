import type { PeerId, StreamHandler, Topology } from '@libp2p/interface'
import type { KadDHTComponents } from '@libp2p/kad-dht'
import type { Violations } from '../peers/violations.js'
import type { Admission } from './admission.js'

/** The parts of the host that keep other peers away from the streams of members. */
export interface GuardParts {
  readonly admission: Admission
  readonly violations: Violations
}

/** Resets a stream unless its other side has proven itself. */
export const guardStream =
  (protocol: string, handler: StreamHandler, { admission, violations }: GuardParts): StreamHandler =>
  (stream, connection) => {
    if (admission.isProven(connection)) return handler(stream, connection)
    stream.abort(new Error('for members only'))
    violations.add(connection.remotePeer.toString(), 'streamsRefused', protocol)
  }

type Components = Pick<KadDHTComponents, 'registrar' | 'connectionManager'>

/**
 * The components of a libp2p service that shall exist among members only: their streams are served, theirs alone; they
 * are told to the service once both sides have proven themselves, and the service opens no stream before.
 */
export const membersOnly = <C extends object>(components: C & Components, parts: GuardParts): C => {
  const { registrar, connectionManager } = components
  return override(components, {
    registrar: override(registrar, {
      handle: (protocol: string, handler: StreamHandler, options?: object) =>
        registrar.handle(protocol, guardStream(protocol, handler, parts), options),
      // Without its filter: that would have a peer's later connections ignored while only the first one is unproven.
      register: (protocol: string, { filter: _, onConnect, ...topology }: Topology) =>
        registrar.register(protocol, {
          ...topology,
          onConnect: (peerId, connection) => parts.admission.onReady(connection, () => onConnect?.(peerId, connection)),
        }),
    }),
    connectionManager: override(connectionManager, {
      openStream: async (peer: PeerId, protocol: string | string[], options: object = {}) => {
        const connection = await connectionManager.openConnection(peer, options)
        await parts.admission.ready(connection)
        return await connection.newStream(protocol, options)
      },
    }),
  })
}

/** The same object with some other properties. */
export const override = <T extends object>(target: T, properties: object): T =>
  new Proxy(target, {
    get: (object, property) => {
      if (property in properties) return Reflect.get(properties, property)
      const value: unknown = Reflect.get(object, property)
      return typeof value === 'function' ? value.bind(object) : value
    },
  })
