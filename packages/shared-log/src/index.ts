export type { SharedLogConfig, SharedLogInit } from './core/config.js'
export { SharedLogCore } from './core/core.js'
export { type Delta, type DeltaKey, type Entry, follows, type Position, reaches } from './core/entries.js'
export type {
  Host,
  Message,
  Outcome,
  Progress,
  Proposal,
  Refusal,
  SharedLogEffect,
  SharedLogEvent,
  Sleeper,
} from './core/events.js'
