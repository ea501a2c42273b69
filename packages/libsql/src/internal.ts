// Names that only dbcluster's own packages use. Any release may change them.

export { writeInSlices } from './long-message.js'
export {
  LIBSQL_VALUES,
  singleStatementOf,
  writeSingleAnswer,
  writeSingleError,
  writeSingleRead,
  writeSingleValues,
} from './single-statement.js'
