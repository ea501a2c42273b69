// Names that only dbcluster's own packages use. Any release may change them.

export type { ReadNow } from './call-nodes.js'
export { createEndpoint } from './endpoints/endpoint.js'
export { RAW_FORMS } from './raw-forms.js'
export { tagExactArguments } from './request/exact-arguments.js'
export { createInputChecker } from './request/input-checker.js'
