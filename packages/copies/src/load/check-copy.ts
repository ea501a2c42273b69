import type { JobResults, Jobs } from '../jobs.js'
import { openCopy } from '../open-database.js'
import { refuseDamage } from './check-content.js'

/** Checks a copy without changing it. Runs in a process of its own. */
export const checkCopy = ({ file }: Jobs['checkCopy']): JobResults['checkCopy'] => {
  const database = openCopy(file)
  refuseDamage(database)
  database.close()
}
