// Names that only dbcluster's own packages use. Any release may change them. The jobs return their results as the nodes spell them.

export type { Results } from '../generated/operations.js'
export type { AskNodes } from './jobs/ask-nodes.js'
export { jobIn } from './jobs/jobs.js'
export { openExport } from './jobs/open-export.js'
export { runJob } from './jobs/run-job.js'
export { sendImport } from './jobs/send-import.js'
export { toCamelCase, toSnakeCase } from './spelling.js'
