// Names that only dbcluster's own packages use. Any release may change them.

export { RAW_FORMS } from '@dbcluster/gateway/internal'
export { ServingInNode } from './serving-in-node.js'
