import { type Static, Type } from '@sinclair/typebox'
import { optionalText, section, text, texts } from './fields.js'
import { httpFields } from './http.js'
import { LogSection } from './log.js'

const GatewaySection = section('The HTTP gateway.', {
  listen: optionalText({
    format: 'host-port',
    description: 'host:port that serves HTTP. Default: 127.0.0.1:8080, or 0.0.0.0:8080 with TLS.',
  }),
  bootstrap_peers: texts('peer-multiaddr', {
    default: [],
    description:
      'Multiaddrs of nodes with their peer ids, or `HOST[:PORT]` with public_key. One reachable node is enough.',
  }),
  public_key: texts('hex-key', {
    default: [],
    maxItems: 3,
    description: 'Each node must prove with one of these keys that it is a member. Up to three.',
  }),
  network_key: optionalText({
    format: 'hex-key',
    writeOnly: true,
    description: 'The network key from `dbcluster keys secret`. It overrides network_key_file.',
  }),
  network_key_file: text({
    default: './data/keys/network.key',
    description: "A copy of a node's data_dir/keys/network.key.",
  }),
  members_file: optionalText({
    description:
      'File in which the gateway saves the addresses of all nodes. Default: $CACHE_DIRECTORY/members.json, if that ' +
      'variable is set.',
  }),
  ...httpFields,
})

/** The configuration file of a gateway, as it is written. Every key may be left out. */
export const GatewayFileSchema = Type.Object(
  { gateway: GatewaySection, log: LogSection },
  { additionalProperties: false, title: 'dbcluster gateway', description: 'Configuration of a dbcluster gateway' },
)
export type GatewayFile = Static<typeof GatewayFileSchema>
