export { createApiKey } from '@dbcluster/auth'
export type { Attempt, AttemptResult, RogueMessage } from './attack/attempt.js'
export { createTestIssuer, forgedTokens, type TestIssuer } from './attack/forged-tokens.js'
export { HOSTILE_NAMES } from './attack/hostile-names.js'
export { OutcomeTable } from './attack/outcome-table.js'
export { openRaw, type RawConnection, requestHead } from './attack/raw-http.js'
export { answeredCode, requestFrame } from './attack/request-frame.js'
export { RAFT_GREETING, RQLITED_ENDPOINTS, RQLITED_NODE_REQUESTS } from './attack/rqlited-requests.js'
export { type AttackerInit, runAttacker } from './attack/run-attacker.js'
export { sampleOperations } from './attack/sample-operations.js'
export { type SampleRequest, sampleRequests } from './attack/sample-requests.js'
export { type HttpFlood, type HttpFloodInit, type HttpFloodReport, startHttpFlood } from './attack/start-http-flood.js'
export { type BareCluster, bareBinary, barePorts, bareSecurity, startBareCluster } from './bare/bare-cluster.js'
export type { BareMember } from './bare/bare-member.js'
export { type AskOptions, type DirectLine, type OperationOf, openDirectLine } from './cluster/direct-line.js'
export { createHttpHelper, type HttpAnswer, type HttpHelper, type HttpRequest } from './cluster/http-helper.js'
export { nodeConfigText, PORTS_PER_RANGE } from './cluster/node-config.js'
export { startTestCluster } from './cluster/start-test-cluster.js'
export type { TestCluster, TestClusterInit } from './cluster/test-cluster.js'
export { TestGateway, type TestGatewayInit } from './cluster/test-gateway.js'
export { type RqlitedRef, TestNode, type TestNodeInit } from './cluster/test-node.js'
export { type EarlierRelease, earlierRelease } from './earlier-release.js'
export { type EventuallyInit, eventually } from './eventually.js'
export { findPortRanges, type PortRange } from './free-ports.js'
export { flipBit } from './machine/flip-bit.js'
export { ShiftedClock } from './machine/shifted-clock.js'
export { SERVER_STARTS, type ServerStart } from './process/app-process.js'
export {
  isAlive,
  isStopped,
  type ProcessRef,
  processesBelow,
  processesIn,
  rqlitedsIn,
  signalProcess,
  startTimeOf,
  whileFrozen,
  whileResumed,
} from './process/process-table.js'
export { type Reaper, startReaper } from './process/reaper.js'
export { appProgram, REPOSITORY } from './repository.js'
export { halfInTurn, inTurn, LAST_NODE, ofAnySize, PLAYS_ALL, REPEAT } from './variants.js'
