export { AnswerBudget, type Hold } from './answer-budget.js'
export { readBaton } from './baton.js'
export { writeError } from './errors.js'
export {
  type Executor,
  hasFailed,
  type Interacted,
  type Interaction,
  type Outcome,
  type Statement,
} from './executor.js'
export { answerCursor, answerPipeline, answerV1, readCursor, readPipeline, readV1 } from './pipeline.js'
export { SocketSession, type SocketSessionComponents } from './socket-session.js'
export { SqlStream, type StreamComponents } from './stream.js'
export { writeMessage } from './values.js'
export { V1_SCHEMAS } from './wire.js'
