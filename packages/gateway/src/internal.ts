// Names that only dbcluster's own packages use. Any release may change them.

export { createEndpoint } from './endpoints/endpoint.js'
export { createInputChecker } from './request/input-checker.js'
