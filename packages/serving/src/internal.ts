// Names that only dbcluster's own packages use. Any release may change them.

export { ServingInNode } from './serving-in-node.js'
