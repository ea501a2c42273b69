// Names that only dbcluster's own packages use. Any release may change them.

export { clientDefinition } from './client-definition.js'
export { preparedStatement } from './determinism/prepared-statement.js'
export { canonicalTables, isSystemTable, plannerWithin, schemaCheckOf, type TableKinds } from './narrow.js'
