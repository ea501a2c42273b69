export type { Answers, MonitorRequest } from './answers.js'
export { isWriteStuck, summaryWithStuck } from './health/stuck-writes.js'
export { labelsField, Selection } from './selection.js'
export { viewOf } from './view.js'
