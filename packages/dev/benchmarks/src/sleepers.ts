import { eventually, type TestCluster } from '@dbcluster/testkit'

/** Databases that are worked on side by side. */
const LANES = 2
const LIMIT_MS = 60_000
export const STATEMENTS = ['CREATE TABLE rows (n INTEGER PRIMARY KEY)', 'INSERT INTO rows VALUES (1)']

/** Does the same for each database, for two at a time. */
export const inLanes = async (names: readonly string[], work: (name: string) => Promise<unknown>): Promise<void> => {
  const lane = async (first: number): Promise<void> => {
    for (const [at, name] of names.entries()) if (at % LANES === first) await work(name)
  }
  await Promise.all(Array.from({ length: LANES }, (_, first) => lane(first)))
}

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
