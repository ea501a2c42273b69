import { duration, flag, optionalText, section, texts } from './fields.js'

/** All founders must run before a network opens, so a long list only delays it. */
const FOUNDERS_MAX = 15

/** `discovery` of a node. */
export const DiscoverySection = section('How nodes find and watch each other.', {
  founders: texts('founder', {
    default: [],
    maxItems: FOUNDERS_MAX,
    description:
      `Up to ${FOUNDERS_MAX} nodes that found the network together, each as \`[NAME=]HOST[:PORT]\`. NAME is its node.name, by ` +
      'default the first label of HOST. All nodes get the same list.',
  }),
  bootstrap_peers: texts('peer-multiaddr', {
    default: [],
    description: 'Nodes to contact in order to join the network. Each is a multiaddr or `HOST[:PORT]`.',
  }),
  may_found: flag({
    default: true,
    description:
      'If true, a node with no data and no bootstrap_peers creates a new network. `dbcluster init` and `join` set ' +
      'this to false, so that a wiped node cannot start a second network.',
  }),
  discovery_interval: duration(100, { default: '30s', description: 'How often to look for more peers.' }),
  health_check_interval: duration(100, {
    default: '10s',
    description: 'How often this node checks each peer. A peer that misses 3 checks is unhealthy.',
  }),
  anti_entropy_interval: duration(100, {
    default: '5s',
    description: 'How often this node synchronizes its metadata with another node.',
  }),
})

/** `network` of a node. */
export const NetworkSection = section(
  'The keys of a network: one secret, or two files that only their owner may read.',
  {
    secret: optionalText({
      writeOnly: true,
      description: 'The secret from `dbcluster keys secret`, instead of key files. Up to three during a rotation.',
    }),
    secret_file: optionalText({ description: 'File with that secret.' }),
    key_file: optionalText({
      description: "File with the network key, in libp2p's swarm-key format. Default: data_dir/keys/network.key.",
    }),
    cluster_key_file: optionalText({
      description:
        'File with the cluster key (32 bytes, hexadecimal). Only nodes have this key. Default: ' +
        'data_dir/keys/cluster.key.',
    }),
  },
)
