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
export { type ConnectionCall, connectionCalls } from './connection-calls.js'
export { foreignKeysPragma, hasNoEffect } from './connection-pragmas.js'
export {
  REWRITTEN_TEXTS_QUERY,
  readsCatalog,
  usesCatalogTexts,
  withOriginalTexts,
} from './determinism/catalog-texts.js'
export { CLOCK_QUERY, setClock } from './determinism/clock.js'
export { checkReferences, lostRowsIn } from './determinism/dropped-references.js'
export { afterDefinition, redefine } from './determinism/known-definitions.js'
export {
  type KnownSchema,
  knownSchemaOf,
} from './determinism/known-schema.js'
export {
  makeDeterministic,
  needsKnownSchema,
  pastAfter,
  surelyInserts,
} from './determinism/make-deterministic.js'
export { decodeDefault, type Marker, markerIn, otherTriggersIn, shortageIn } from './determinism/marker.js'
export { originalDefinition } from './determinism/original-definition.js'
export { RANDOM_ROWS_MAX_BYTES } from './determinism/random-per-row.js'
export type { SchemaRow } from './determinism/schema-row.js'
export { MAY_BE_RANDOM } from './determinism/volatile-names.js'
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
export { HIDDEN_TABLES, KEYS_TABLE, listsTables, withoutHiddenTable } from './hidden-table.js'
export { quoteIdentifier } from './identifier.js'
export { significantTokens, tokenAt, tokenize } from './lexer.js'
export {
  planStatement,
  type StatementKind,
  type StatementPlan,
} from './plan.js'
export { createSqlPlanner, type SqlPlanner, type SqlPlannerInit } from './planner.js'
export { isRead, requireRead } from './read.js'
export {
  exactReturning,
  type ReturnedColumns,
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
