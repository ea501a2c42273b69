// Names that only dbcluster's own packages use. Any release may change them.

export {
  LIBSQL_VALUES,
  singleStatementOf,
  writeSingleError,
  writeSingleRead,
  writeSingleValues,
} from './single-statement.js'
