export type { CallerRequest, CallerResult, EnsuredDatabase, OperatorRequest } from './core/caller-requests.js'
export { type CoordinatorConfig, type CoordinatorInit, resolveConfig } from './core/config.js'
export { CoordinatorCore } from './core/core.js'
export { peerOfRaftId } from './core/database/placement/repair-facts.js'
export type {
  CoordinatorEffect,
  CoordinatorEvent,
  LocalReplica,
  RosterVote,
} from './core/events.js'
export type { PortOffer, PortWish } from './core/host-questions.js'
export { memoryOf, newestGeneration } from './core/network/consensus/acceptor-memory.js'
export { admissionWait } from './core/network/roster/admission-wait.js'
export type {
  CoordinatorClock,
  CoordinatorComponents,
  Messenger,
  PortSource,
  QueryGates,
  ReplicaHost,
} from './shell/components.js'
export { type Coordinator, createCoordinator } from './shell/coordinator.js'
export { EffectPerformer, type EffectSinks, type PerformerComponents } from './shell/effects.js'
export { followRoster } from './shell/follow-roster.js'
export { readMemory } from './shell/memory.js'
