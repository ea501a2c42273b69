export { alterColumn, altersColumn } from './alter-column/alter-column.js'
export { conversionOf } from './alter-column/conversion.js'
export { explainAlteration, otherDefinitionsIn } from './alter-column/failures.js'
export {
  APPLICATION_ID_TABLE,
  applicationIdWrites,
  OWNERS_APPLICATION_ID,
  storeApplicationId,
} from './application-id.js'
export type { BoundPlan } from './bind.js'
export { argumentValues, bind, bindTyped, typedArguments } from './bind.js'
export { chained } from './chained.js'
export { clientDefinition, type Unloadable } from './client-definition.js'
export { type ConnectionCall, connectionCalls } from './connection-calls.js'
export { foreignKeysPragma, hasNoEffect } from './connection-pragmas.js'
export {
  REWRITTEN_TEXTS_QUERY,
  readsCatalog,
  usesCatalogTexts,
  withOriginalTexts,
} from './determinism/catalog-texts.js'
export { CLOCK_QUERY, setClock } from './determinism/clock.js'
export {
  checkLosses,
  checkReferences,
  followLosses,
  type Loss,
  lostRowsIn,
  mayBeMended,
} from './determinism/dropped-references.js'
export { showsEarlierRowid } from './determinism/earlier-rowid.js'
export { checkExpansion } from './determinism/expansion.js'
export { afterDefinition, redefine } from './determinism/known-definitions.js'
export { factsOf, type KnownSchema, knownSchemaOf } from './determinism/known-schema.js'
export {
  makeDeterministic,
  needsKnownSchema,
  pastAfter,
  surelyInserts,
} from './determinism/make-deterministic.js'
export { decodeDefault, type Marker, markerIn, otherTriggersIn, shortageIn } from './determinism/marker.js'
export { originalDefinition } from './determinism/original-definition.js'
export {
  CREATE_POOL,
  EMPTY_POOL,
  fillPool,
  POOL_NUMBERING,
  type PoolNeed,
  poolNeedOf,
  usesPool,
} from './determinism/pool.js'
export { RANDOM_ROWS_MAX_BYTES } from './determinism/random-per-row.js'
export type { SchemaRow } from './determinism/schema-row.js'
export { checkSchemaSize, explainSchemaSize } from './determinism/schema-size.js'
export { usesTime } from './determinism/uses-time.js'
export { MAY_BE_RANDOM, UUID_FUNCTIONS } from './determinism/volatile-names.js'
export { reachedFrom, writeGraphOf } from './determinism/write-graph.js'
export {
  type ConnectionPast,
  type DeterminismContext,
  NO_PAST,
} from './determinism/write-policy.js'
export { Dialect } from './dialect/dialect.js'
export {
  announceBuild,
  commonEngine,
  type Engine,
  isOlder,
  OLDEST_ENGINE,
  READER_ENGINE,
  readBuild,
  VIEW_ENGINE,
} from './dialect/engine.js'
export { explainDialect } from './dialect/errors.js'
export { convertsDecimals } from './dialect/other-decimals.js'
export { calledFunctions } from './dialect/unusable-definitions.js'
export { decodeExactRows, wrapForExactValues } from './exact-values.js'
export { firstCallOf, hasPhrase } from './find-code.js'
export { plannerWithoutForeignKeys } from './foreign-keys-off.js'
export { FULL_TEXT_TABLES, mergeFullText } from './full-text.js'
export { HIDDEN_TABLES, KEYS_TABLE, listsTables, PRAGMA_MARK_PREFIX, withoutHiddenTable } from './hidden-table.js'
export { asciiLower, quoteIdentifier } from './identifier.js'
export { significantTokens, tokenAt, tokenize } from './lexer.js'
export { isLongRewrite, type RewriteContext, rewriteForRqlited } from './long-rewrite.js'
export { canonicalTables, isSystemTable, plannerWithin, schemaCheckOf, type TableKinds } from './narrow.js'
export {
  planStatement,
  REWRITTEN_LIMITS,
  type StatementKind,
  type StatementPlan,
} from './plan.js'
export { createSqlPlanner, LONG_SQL_CHARS, type SqlPlanner, type SqlPlannerInit } from './planner.js'
export { isRead, requireRead } from './read.js'
export { Catalog } from './real-text/catalog.js'
export { printedAsText } from './real-text/conversions.js'
export { mayHaveTwoTexts, type RealArguments, realArgumentsOf } from './real-text/real-arguments.js'
export { REAL_FUNCTIONS, withRealTexts } from './real-text/with-real-texts.js'
export {
  clauseOf,
  exactReturning,
  type ReturnedColumns,
  rememberClause,
  returningAsQuery,
  returnsOwnRows,
  withoutReturning,
} from './returning.js'
export { SEAL_PRAGMA, sealedGeneration } from './seal.js'
export {
  firstStatement,
  splitFinished,
  splitStatements,
  startOfStatement,
} from './split.js'
export { refusingSqliteFaults } from './sqlite-faults.js'
export { isSyntaxError } from './syntax/parse.js'
export { dropTableStatement, planCreateTable } from './tables.js'
export { checkTemporaryName } from './temporary/stored-names.js'
export {
  checkInTransaction,
  type TemporaryChange,
  TemporaryTables,
  type TransactionPlan,
} from './temporary/temporary-tables.js'
export type { Token } from './token.js'
export { type TransactionControl, transactionControl } from './transaction-control.js'
export { INDEX_FUNCTION, isVectorIndex, wrongVectorIn } from './vectors/vector-index.js'
export { mayUseVectorIndex, withVectorSearch } from './vectors/vector-search.js'
export { withLiterals } from './with-literals.js'
