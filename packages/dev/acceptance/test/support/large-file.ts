import { DatabaseSync } from '@photostructure/sqlite'

const ROW_BYTES = 100_000

/** Makes a SQLite file of about this size. Its rows are random, so that no two files are the same. */
export const makeLargeFile = (path: string, bytes: number): void => {
  const database = new DatabaseSync(path)
  database.exec(`CREATE TABLE blobs (id INTEGER PRIMARY KEY, content BLOB, at TEXT DEFAULT CURRENT_TIMESTAMP);
    INSERT INTO blobs (content) WITH n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < ${Math.ceil(bytes / ROW_BYTES)})
      SELECT randomblob(${ROW_BYTES}) FROM n`)
  database.close()
}

/** Tells two such databases apart, and a whole one from a part of it. */
export const SUMMARY = `SELECT count(*), sum(length(content)), min(hex(substr(content, 1, 16))), max(hex(substr(content, 1, 16))) FROM blobs`
