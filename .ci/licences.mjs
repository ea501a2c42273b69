/** SPDX identifiers. All ask for their notice to be kept and for nothing else; a new one is a decision, not a default. */
const ALLOWED = new Set(['0BSD', 'Apache-2.0', 'BSD-3-Clause', 'ISC', 'MIT'])

/** Whether we may use it: of alternatives one must be allowed, of several that hold together all. Mixtures are for people to read. */
export const isAllowed = (expression) => {
  const plain = expression.replace(/^\((.*)\)$/, '$1')
  if (/[()]/.test(plain) || (plain.includes(' OR ') && plain.includes(' AND '))) return false
  return plain.includes(' OR ')
    ? plain.split(' OR ').some((licence) => ALLOWED.has(licence))
    : plain.split(' AND ').every((licence) => ALLOWED.has(licence))
}
