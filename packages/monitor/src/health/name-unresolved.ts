import { type Condition, ofEachNode } from './condition.js'

/** A node advertises a name that it cannot resolve itself. */
export const NAME_UNRESOLVED: Condition = {
  name: 'DbclusterNameUnresolved',
  severity: 'warning',
  threshold: 0,
  forMs: 60_000,
  ...ofEachNode(({ unresolvedName }, { label }) => {
    if (unresolvedName === undefined) return undefined
    return {
      headline: `the address of ${label} does not resolve`,
      summary: `${label} advertises the name ${unresolvedName}, which does not resolve. Its replicas cannot be reached.`,
      nextStep: 'Add the name to DNS, or correct `node.advertise_address` and restart the node.',
    }
  }),
  ended: (node) => `The address of ${node} resolves again.`,
}
