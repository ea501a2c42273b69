// Names that only dbcluster's own packages use. Any release may change them.

export type { ReadNow } from './call-nodes.js'
export { createEndpoint } from './endpoints/endpoint.js'
export { createInputChecker } from './request/input-checker.js'
