import { type Static, Type } from '@sinclair/typebox'
import { optionalText, section, text, texts } from './fields.js'
import { httpFields } from './http.js'
import { LogSection } from './log.js'

const GatewaySection = section('The HTTP gateway.', {
  listen: text({
    default: '0.0.0.0:8080',
    format: 'host-port',
    description: 'host:port that serves HTTP. Port 0 means any free port.',
  }),
  bootstrap_peers: texts('peer-multiaddr', {
    default: [],
    description:
      'Multiaddrs, with peer id, of nodes of the network. One that answers is enough. A placeholder ending in /p2p/... is ignored with a warning.',
  }),
  network_key_file: text({
    default: './data/keys/network.key',
    description:
      'The network key: a copy of data_dir/keys/network.key of a node. A relative path starts from the directory in which the command was typed.',
  }),
  members_file: optionalText({
    description:
      'Where the gateway keeps the addresses of all nodes, so that it starts when its bootstrap peers are gone. Default: members.json in $CACHE_DIRECTORY, which the systemd unit sets; else no file.',
  }),
  ...httpFields,
})

/** The configuration file of a gateway, as it is written. Every key may be left out. */
export const GatewayFileSchema = Type.Object(
  { gateway: GatewaySection, log: LogSection },
  { additionalProperties: false, title: 'dbcluster gateway', description: 'Configuration of a dbcluster gateway' },
)
export type GatewayFile = Static<typeof GatewayFileSchema>
