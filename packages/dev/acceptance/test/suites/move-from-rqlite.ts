import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { bareBinary, barePorts, eventually, PLAYS_ALL, type TestCluster } from '@dbcluster/testkit'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { runCommand } from '../support/command.js'
import { dump } from '../support/dump.js'

const ROWS = PLAYS_ALL ? 200_000 : 20_000
const database = 'users'

interface Result {
  readonly error?: string
  readonly values?: readonly (readonly unknown[])[]
}

/** A database moves here from a plain rqlite, which keeps its data in `folder`. */
export const describeMoveFromRqlite = (the: () => TestCluster, folder: string): void =>
  describe('from rqlite', () => {
    let url: string
    let endRqlited = async (): Promise<void> => undefined

    /** One rqlited that somebody started by hand, years ago. */
    beforeAll(async () => {
      const [{ path }, [httpPort = 0, raftPort = 0]] = await Promise.all([bareBinary(), barePorts()])
      url = `http://127.0.0.1:${httpPort}`
      const addresses = ['-http-addr', `127.0.0.1:${httpPort}`, '-raft-addr', `127.0.0.1:${raftPort}`]
      const child = spawn(path, [...addresses, join(folder, 'rqlite')], { stdio: 'ignore' })
      const exited = once(child, 'exit')
      endRqlited = async () => {
        child.kill('SIGKILL')
        await exited
      }
      await eventually('rqlited is ready', async () => (await fetch(`${url}/readyz`)).ok)
    })
    afterAll(() => endRqlited())

    const askOld = async (
      endpoint: string,
      statements: readonly unknown[],
    ): Promise<{ readonly results: readonly Result[] }> => {
      const headers = { 'content-type': 'application/json' }
      const response = await fetch(`${url}/db/${endpoint}`, {
        method: 'POST',
        headers,
        body: JSON.stringify(statements),
      })
      const answer = (await response.json()) as { readonly results: readonly Result[] }
      expect(answer.results.flatMap(({ error }) => error ?? [])).toEqual([])
      return answer
    }

    const importFile = async (name: string, file: string): Promise<void> => {
      const variables = { DBCLUSTER_API_KEY: the().key }
      const args = ['db', 'import', name, file, '--url', the().gateway.url, '--json']
      const { code, stdout, stderr } = await runCommand({ directory: folder, variables }, args)
      expect([code, stderr]).toEqual([0, ''])
      expect(JSON.parse(stdout)).toMatchObject({ database: name, tables: 2, rows: ROWS + 100 })
    }

    test(`a database of ${ROWS} rows moves from an rqlite of one node with the commands of docs/files.md`, async () => {
      await askOld('execute?transaction', [
        'CREATE TABLE teams (id INTEGER PRIMARY KEY, name TEXT NOT NULL)',
        `CREATE TABLE users (id INTEGER PRIMARY KEY, team INTEGER REFERENCES teams(id) ON DELETE CASCADE, name TEXT NOT NULL,
      made TEXT DEFAULT CURRENT_TIMESTAMP)`,
        'CREATE INDEX by_name ON users (name)',
        'CREATE VIEW large AS SELECT team, count(*) AS size FROM users GROUP BY team',
        "INSERT INTO teams WITH n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 100) SELECT i, 'team ' || i FROM n",
        `INSERT INTO users (team, name) WITH n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < ${ROWS})
      SELECT 1 + i % 100, 'user ''' || i FROM n`,
      ])
      const page = readFileSync(new URL('../../../../../docs/files.md', import.meta.url), 'utf8')
      expect(page).toContain('/db/backup -o old.sqlite')
      expect(page).toContain('dbcluster db import users old.sqlite --url')

      await writeFile(join(folder, 'old.sqlite'), (await fetch(`${url}/db/backup`)).body ?? '')
      await importFile(database, 'old.sqlite')
      await writeFile(join(folder, 'old.sql'), (await fetch(`${url}/db/backup?fmt=sql`)).body ?? '')
      await importFile('from-text', 'old.sql')

      const hashOf = 'SELECT count(*), sum(id * team), sum(length(name)), min(made), max(made) FROM users'
      const expected = (await askOld('query', [hashOf])).results[0]?.values
      for (const name of [database, 'from-text']) {
        const { rows } = await the().ask(0, { op: 'query', database: name, statement: { sql: hashOf } })
        expect(rows).toEqual(expected)
        const read = async (sql: string) =>
          (await the().ask(0, { op: 'query', database: name, statement: { sql } })).rows
        expect(await dump(async (sql) => (sql.includes('FROM "users"') ? [] : read(sql)))).toContain(
          'CURRENT_TIMESTAMP',
        )
      }
    })
  })
