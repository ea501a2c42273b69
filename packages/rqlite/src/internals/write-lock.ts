/**
 * Takes SQLite's write lock and changes nothing; only a file with incremental vacuum gives one free page back. A process that reads the
 * file takes that lock too, for microseconds, when it finds the write-ahead log's index half written. A transaction that begins
 * with a write waits for that. A transaction that begins with a read fails at once, on this replica alone, which then lacks the entry for ever.
 */
export const TAKE_WRITE_LOCK: { readonly sql: string } = { sql: 'PRAGMA incremental_vacuum(1)' }
