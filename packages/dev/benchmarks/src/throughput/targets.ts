/** The hand-started clusters: `bare` has the flags of our replicas, `plain` has no TLS and no credentials. */
export type BareName = 'bare' | 'plain'

interface Target {
  readonly title: string
  /** The member that gets the load. `all` spreads it evenly over the three. */
  readonly role: 'leader' | 'follower' | 'all'
  readonly way: BareName | 'api' | 'libsql' | 'gateway' | 'sdk'
}

/** Where the load goes, in the order of the turns. */
export const TARGETS = {
  plain: { title: 'plain rqlited, leader', role: 'leader', way: 'plain' },
  rqlited: { title: 'bare rqlited, leader', role: 'leader', way: 'bare' },
  node: { title: "leader's node, HTTP", role: 'leader', way: 'api' },
  'node-libsql': { title: "leader's node, libSQL", role: 'leader', way: 'libsql' },
  gateway: { title: 'gateway, HTTP', role: 'leader', way: 'gateway' },
  sdk: { title: 'SDK, libp2p', role: 'leader', way: 'sdk' },
  'plain-follower': { title: 'plain rqlited, follower', role: 'follower', way: 'plain' },
  'rqlited-follower': { title: 'bare rqlited, follower', role: 'follower', way: 'bare' },
  follower: { title: "follower's node, HTTP", role: 'follower', way: 'api' },
  'follower-libsql': { title: "follower's node, libSQL", role: 'follower', way: 'libsql' },
  'plain-spread': { title: 'plain rqlited, all members', role: 'all', way: 'plain' },
  'rqlited-spread': { title: 'bare rqlited, all members', role: 'all', way: 'bare' },
  spread: { title: 'all nodes, HTTP', role: 'all', way: 'api' },
} as const satisfies Record<string, Target>

export type TargetName = keyof typeof TARGETS

export const TARGET_NAMES = Object.keys(TARGETS) as readonly TargetName[]

/** The target that asks a hand-started cluster in the same role. */
export const baselineOf = (target: TargetName, cluster: BareName): TargetName | undefined =>
  TARGET_NAMES.find((name) => TARGETS[name].way === cluster && TARGETS[name].role === TARGETS[target].role)

/** The cluster that serves a target. */
export const clusterOf = (target: TargetName): BareName | 'ours' => {
  const { way } = TARGETS[target]
  return way === 'bare' || way === 'plain' ? way : 'ours'
}
