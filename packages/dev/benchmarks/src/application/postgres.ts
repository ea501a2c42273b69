import type pg from 'pg'
import { CONNECTIONS_PER_DATABASE, startPostgres } from '../postgres.js'
import { processTree } from '../processor-time.js'
import type { Statement } from './reads.js'
import { type Database, type Shape, schemaOf } from './workload.js'

/** For the standbys and the pool of the administrator. */
const SPARE_CONNECTIONS = 20

/** Starts PostgreSQL with an empty database for each name. */
export const postgresWith = async (names: readonly string[], shape: Shape) => {
  const postgres = await startPostgres(SPARE_CONNECTIONS + CONNECTIONS_PER_DATABASE * names.length)
  const stop = async (): Promise<void> => postgres[Symbol.asyncDispose]()
  try {
    for (const name of names) await postgres.admin.query(`CREATE DATABASE ${name}`)
    return {
      databases: names.map((name) => overPostgres(postgres.connect(name))),
      schema: [...schemaOf(shape, 'SERIAL PRIMARY KEY'), 'ANALYZE'],
      pids: () => postgres.servers.flatMap(({ pid }) => processTree(pid)),
      [Symbol.asyncDispose]: stop,
    }
  } catch (error) {
    await stop()
    throw error
  }
}

const query = async (on: pg.Pool | pg.PoolClient, [sql, ...values]: Statement): Promise<unknown[][]> => {
  let count = 0
  return (await on.query({ text: sql.replaceAll('?', () => `$${++count}`), values, rowMode: 'array' })).rows
}

const overPostgres = (pool: pg.Pool): Database => ({
  one: async (statement) => (await query(pool, statement)).length,
  text: async (sql) => String((await query(pool, [sql]))[0]?.[0]),
  transaction: async (statements) => {
    const client = await pool.connect()
    try {
      for (const statement of [['BEGIN'], ...statements, ['COMMIT']] as Statement[]) await query(client, statement)
    } finally {
      client.release()
    }
  },
})
