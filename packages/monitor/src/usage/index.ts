export { answerActivity } from './answer-activity.js'
export { answerDatabases } from './answer-databases.js'
export { answerUsage } from './answer-usage.js'
export { databaseAwakeBecause, replicaAwakeBecause } from './awake-because.js'
export type { HostedActivity, UsageComponents } from './components.js'
export { fingerprintOf } from './fingerprint.js'
export type { UsageDelivery } from './tallies.js'
export {
  type CountedRequest,
  type CountedStatement,
  type UsageAccount,
  UsageCounter,
  type UsageCounterComponents,
  type UsageCounterInit,
} from './usage-counter.js'
export { UsageLedger, type UsageLedgerComponents } from './usage-ledger.js'
