import { execFileSync } from 'node:child_process'
import { eventually } from '@dbcluster/testkit'
import type pg from 'pg'
import { CONNECTIONS_PER_DATABASE, startPostgres } from '../postgres.js'
import { inGroups } from '../throughput/clusters.js'
import type { ApplicationConfig } from './options.js'
import type { Statement } from './reads.js'
import { type Database, schemaOf } from './workload.js'

/** For the standbys and the pool of the administrator. */
const SPARE_CONNECTIONS = 20
/** The tables that the requests name. */
const TABLES = /\b(?:users|issues|comments)\b/g

/** Starts PostgreSQL. Each name becomes a database. A customer gets a schema instead, so that all customers share one pool. */
export const postgresWith = async (names: readonly string[], config: ApplicationConfig) => {
  const { hasCustomers } = config
  const postgres = await startPostgres(SPARE_CONNECTIONS + CONNECTIONS_PER_DATABASE * (hasCustomers ? 1 : names.length))
  const { admin } = postgres
  const schema = schemaOf(config, 'SERIAL PRIMARY KEY').join(';')
  const pools = names.map((name) => (hasCustomers ? admin : postgres.connect(name)))
  const setFsync = async (value: 'on' | 'off'): Promise<void> => {
    await admin.query(`ALTER SYSTEM SET fsync = ${value}`)
    await admin.query('SELECT pg_reload_conf()')
    await eventually(`fsync is ${value}`, async () => (await admin.query('SHOW fsync')).rows[0].fsync === value)
  }
  const fill = async (): Promise<void> => {
    // Each new index would wait for the disk.
    await setFsync('off')
    await inGroups([...names.entries()], async ([at, name]) => {
      await admin.query(`CREATE ${hasCustomers ? 'SCHEMA' : 'DATABASE'} ${name}`)
      await pools[at]?.query(hasCustomers ? `SET LOCAL search_path = ${name};${schema}` : schema)
    })
    // Otherwise autovacuum and the checkpointer would do this during the turns.
    for (const pool of new Set(pools)) await pool.query('ANALYZE')
    await admin.query('CHECKPOINT')
    await setFsync('on')
    execFileSync('sync', ['--file-system', postgres.servers[0]?.dataDir ?? ''])
  }
  return {
    databases: pools.map((pool, at) => overPostgres(pool, hasCustomers ? names[at] : undefined)),
    fill,
    pids: postgres.servers.map(({ pid }) => pid),
    [Symbol.asyncDispose]: async (): Promise<void> => postgres[Symbol.asyncDispose](),
  }
}

const overPostgres = (pool: pg.Pool, schema: string | undefined): Database => {
  const query = async (on: pg.Pool | pg.PoolClient, [sql, ...values]: Statement): Promise<unknown[][]> => {
    let count = 0
    const text = (schema === undefined ? sql : sql.replace(TABLES, `${schema}.$&`)).replaceAll('?', () => `$${++count}`)
    return (await on.query({ text, values, rowMode: 'array' })).rows
  }
  return {
    one: async (statement) => (await query(pool, statement)).length,
    texts: async (sql) => [String((await query(pool, [sql]))[0]?.[0])],
    transaction: async (statements) => {
      const client = await pool.connect()
      try {
        for (const statement of [['BEGIN'], ...statements, ['COMMIT']] as Statement[]) await query(client, statement)
        client.release()
      } catch (error) {
        // This ends the connection, and so its transaction.
        client.release(true)
        throw error
      }
    },
  }
}
