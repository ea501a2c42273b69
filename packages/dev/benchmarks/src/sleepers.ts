import { eventually, type TestCluster } from '@dbcluster/testkit'

const LIMIT_MS = 60_000
const STATEMENTS = ['CREATE TABLE rows (n INTEGER PRIMARY KEY)', 'INSERT INTO rows VALUES (1)']

/** A database with one row. */
export const make = async ({ http }: TestCluster, database: string): Promise<void> => {
  for (const sql of STATEMENTS) {
    const { status, text } = await http.post('exec', { database, sql })
    if (status !== 200) throw new Error(`exec: ${status} ${text}`)
  }
}

/** It may just have been woken, with the third replica still to come. */
export const hibernate = ({ http }: TestCluster, database: string): Promise<unknown> =>
  eventually(`${database} sleeps`, async () => (await http.post('hibernate', { database })).status === 200, {
    limitMs: LIMIT_MS,
    everyMs: 100,
  })
