// Names that only dbcluster's own packages use. Any release may change them.

export { RestoreTests } from '@dbcluster/jobs'
export { type ReadNowComponents, readNow } from './server/read-now.js'
export { PAGE_LOGS_FOLDER } from './sync/page-logs.js'
