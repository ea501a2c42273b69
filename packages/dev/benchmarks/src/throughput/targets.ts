/** Where the load goes, in the order of the turns. */
export const TARGETS = {
  rqlited: 'bare rqlited, leader',
  node: "leader's node, HTTP",
  'rqlited-follower': 'bare rqlited, follower',
  follower: "follower's node, HTTP",
  gateway: 'gateway, HTTP',
  sdk: 'SDK, libp2p',
} as const

export type TargetName = keyof typeof TARGETS

/** The bare rqlited in the same role, which a target is compared with. A bare one is its own baseline. */
export const baselineOf = (target: TargetName): TargetName =>
  target === 'follower' || target === 'rqlited-follower' ? 'rqlited-follower' : 'rqlited'

/** Whether a target is a member of the hand-started cluster. */
export const isBare = (target: TargetName): boolean => baselineOf(target) === target
