export { readBaton } from './baton.js'
export { writeError } from './errors.js'
export type {
  Executor,
  Interacted,
  Interaction,
  Outcome,
  Statement,
} from './executor.js'
export { writeInSlices } from './long-message.js'
export { answerCursor, answerPipeline, answerV1, readCursor, readPipeline, readV1 } from './pipeline.js'
export {
  LIBSQL_VALUES,
  singleStatementOf,
  writeSingleAnswer,
  writeSingleError,
  writeSingleRead,
  writeSingleValues,
} from './single-statement.js'
export { SocketSession } from './socket-session.js'
export { SqlStream } from './stream.js'
export { V1_SCHEMAS } from './wire.js'
