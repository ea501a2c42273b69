// Names that only dbcluster's own packages use. Any release may change them.

export { chained } from './chained.js'
export { clientDefinition, type Unloadable } from './client-definition.js'
export { checkLosses, followLosses, type Loss, mayBeMended } from './determinism/dropped-references.js'
export { showsEarlierRowid } from './determinism/earlier-rowid.js'
export { checkExpansion } from './determinism/expansion.js'
export { factsOf } from './determinism/known-schema.js'
export {
  CREATE_POOL,
  EMPTY_POOL,
  fillPool,
  POOL_NUMBERING,
  type PoolNeed,
  poolNeedOf,
  usesPool,
} from './determinism/pool.js'
export { checkSchemaSize, explainSchemaSize } from './determinism/schema-size.js'
export { usesTime } from './determinism/uses-time.js'
export { UUID_FUNCTIONS } from './determinism/volatile-names.js'
export { FULL_TEXT_TABLES, mergeFullText } from './full-text.js'
export { PRAGMA_MARK_PREFIX } from './hidden-table.js'
export { isLongRewrite, type RewriteContext, rewriteForRqlited } from './long-rewrite.js'
export { canonicalTables, isSystemTable, plannerWithin, schemaCheckOf, type TableKinds } from './narrow.js'
export { LONG_SQL_CHARS } from './planner.js'
export { Catalog } from './real-text/catalog.js'
export { printedAsText } from './real-text/conversions.js'
export { mayHaveTwoTexts, type RealArguments, realArgumentsOf } from './real-text/real-arguments.js'
export { REAL_FUNCTIONS, withRealTexts } from './real-text/with-real-texts.js'
export { clauseOf, rememberClause } from './returning.js'
