import type { TestCluster } from '@dbcluster/testkit'

/** Makes a database with 14 books, whose file needs several parts. */
export const makeLibrary = async (cluster: TestCluster, database: string): Promise<void> => {
  const sql = [
    'CREATE TABLE books (id INTEGER PRIMARY KEY, title TEXT NOT NULL, added TEXT DEFAULT CURRENT_TIMESTAMP, cover BLOB)',
    'CREATE INDEX by_title ON books (title)',
    "INSERT INTO books (title, cover) VALUES ('Dune', x'00ff'), ('Emma', NULL)",
    "INSERT INTO books (title, cover) SELECT value, zeroblob(100000) FROM json_each('[1,2,3,4,5,6,7,8,9,10,11,12]')",
  ]
  await cluster.ask(0, { op: 'transaction', database, statements: sql.map((one) => ({ sql: one })) })
}
