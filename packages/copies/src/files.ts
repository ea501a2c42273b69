// The part that reads text files. It does not load SQLite, so the command can use it anywhere.
export type { CsvInit } from './csv/find-dialect.js'
export type { TableColumn, TargetTable } from './csv/find-header.js'
export { type CsvRow, type CsvTable, createTableFor, readCsv } from './csv/read-csv.js'
export { sqlSource } from './text/sql-source.js'
export { piecesOf } from './text/text-file.js'
