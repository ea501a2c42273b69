import type { Jobs } from '../jobs.js'
import { openDatabase } from '../open-database.js'

/** Changes a copy in place. Closing it moves its write-ahead log into the file. */
export const amendCopy = ({ copy, statements }: Jobs['amendCopy']): undefined => {
  const database = openDatabase(copy, { defensive: false })
  database.exec(['BEGIN', ...statements, 'COMMIT'].join(';'))
  database.close()
}
