import { constants, setPriority } from 'node:os'
import type { Duplex } from 'node:stream'
import { Channel, endWithParent, startWatchdog, streamPort } from '@dbcluster/base'
import { amendCopy } from '../copy/amend-copy.js'
import { cleanCopy } from '../copy/clean-copy.js'
import { copyDatabase } from '../copy/copy-database.js'
import { failureOf } from '../failure-of.js'
import type { Job, JobContext, JobMethods, JobParentMethods, JobResults, JobType, LoadProgress } from '../jobs.js'
import { checkCopy } from '../load/check-copy.js'
import { countCopy } from '../load/count-rows.js'
import { loadCopy } from '../load/load-copy.js'
import { hashContent } from '../write/hash-content.js'
import { writeOut } from '../write/write-out.js'

/** The whole program of a process that runs jobs. Its parent ends it. */
export const serveCopies = (stream: Duplex): void => {
  // Queries have priority. With a lower priority than this, a copy would never finish on a busy machine.
  setPriority(constants.priority.PRIORITY_BELOW_NORMAL)
  const onProgress = (progress: LoadProgress): void => {
    parent.notify('progress', progress)
    // A job is synchronous, so the turn of the event loop lasts until the job ends.
    parent.flush()
  }
  let isWatched = false
  const parent = new Channel<JobParentMethods, JobMethods>(streamPort(stream), {
    run: async ({ job, folder, result, growthMaxBytes }) => {
      const work = () => perform(job, { folder, result, onProgress })
      try {
        if (growthMaxBytes === undefined && !isWatched) endWithParent()
        isWatched = true
        return { value: growthMaxBytes === undefined ? work() : (await startWatchdog(growthMaxBytes))(work) }
      } catch (error) {
        throw failureOf(error)
      }
    },
  })
}

const perform = (job: Job, context: JobContext): JobResults[JobType] => {
  switch (job.type) {
    case 'copyDatabase':
      return copyDatabase(job, context)
    case 'cleanCopy':
      return cleanCopy(job, context)
    case 'amendCopy':
      return amendCopy(job)
    case 'writeOut':
      return writeOut(job, context)
    case 'loadCopy':
      return loadCopy(job, context)
    case 'checkCopy':
      return checkCopy(job)
    case 'countCopy':
      return countCopy(job)
    case 'hashContent':
      return hashContent(job)
  }
}
