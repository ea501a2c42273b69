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
export { answerCursor, answerPipeline, readCursor, readPipeline } from './pipeline.js'
export { SocketSession, type SocketSessionComponents } from './socket-session.js'
export { SqlStream, type StreamComponents } from './stream.js'
export { writeMessage } from './values.js'
