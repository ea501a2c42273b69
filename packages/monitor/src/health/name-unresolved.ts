import { type Condition, isSilent, measured } from './condition.js'

/** A node advertises a name that it cannot resolve itself. */
export const NAME_UNRESOLVED: Condition = {
  name: 'DbclusterNameUnresolved',
  severity: 'warning',
  threshold: 0,
  forMs: 60_000,
  find: (situation) =>
    measured(situation).flatMap(({ node, unresolvedName }) => {
      if (unresolvedName === undefined) return []
      const label = situation.names.label(node)
      return {
        node,
        headline: `the address of ${label} does not resolve`,
        summary: `${label} advertises the name ${unresolvedName}, which does not resolve. Its replicas cannot be reached.`,
        nextStep: 'Add the name to DNS, or correct `node.advertise_address` and restart the node.',
      }
    }),
  isHidden: isSilent,
  ended: (node) => `The address of ${node} resolves again.`,
}
