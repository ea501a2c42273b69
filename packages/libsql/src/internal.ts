// Names that only dbcluster's own packages use. Any release may change them.

export { LIBSQL_VALUES, singleReadOf, writeSingleError, writeSingleRead, writeSingleValues } from './single-read.js'
