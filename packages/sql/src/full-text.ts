import { quoteIdentifier } from './identifier.js'

/** A query for the names of all full-text tables. They are the virtual tables with the index table of FTS5, or of FTS3 and FTS4. */
export const FULL_TEXT_TABLES = `SELECT name FROM sqlite_schema WHERE type = 'table' AND rootpage = 0 AND EXISTS (
  SELECT 1 FROM pragma_table_list AS part WHERE part.type = 'shadow' AND part.name IN (sqlite_schema.name || '_idx', sqlite_schema.name || '_segdir'))`

/** The statement that merges a full-text index, which drops the words of deleted rows. Unlike `rebuild`, it changes no result of a search. */
export const mergeFullText = (table: string): string =>
  `INSERT INTO ${quoteIdentifier(table)} (${quoteIdentifier(table)}) VALUES ('optimize')`
