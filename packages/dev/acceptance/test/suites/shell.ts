import { readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { TestCluster } from '@dbcluster/testkit'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { CommandTerminal, runCommand } from '../support/command.js'
import { deleteAll } from '../support/rows.js'

/** Needs a node with HTTP and without databases. */
export const describeShell = (of: () => TestCluster): void =>
  describe('the shell', () => {
    let cluster: TestCluster
    beforeAll(async () => {
      cluster = of()
      const db = await cluster.client().database('users')
      await db.createTable('CREATE TABLE users (id INTEGER PRIMARY KEY, name TEXT NOT NULL UNIQUE, email TEXT)')
      await db.execute("INSERT INTO users (name) VALUES ('Ann'), ('漢字')")
    })
    afterAll(() => deleteAll(cluster))

    const place = () => ({ directory: cluster.directory, variables: { DBCLUSTER_API_KEY: cluster.key } })
    const viaUrl = (name: string): readonly string[] => ['db', 'shell', name, '--url', cluster.nodes[0]?.url ?? '']
    const shell = (args: readonly string[], input?: string) => runCommand(place(), [...viaUrl('users'), ...args], input)

    describe('SQL from arguments and pipes', () => {
      test('prints rows for other programs, and nothing else', async () => {
        const list = await shell(['SELECT id, name, email FROM users', 'CREATE TABLE IF NOT EXISTS a (b)'])
        expect(list).toEqual({ code: 0, stdout: '1|Ann|\n2|漢字|\n', stderr: '' })
        const { stdout } = await shell(['--json', 'SELECT name, 9007199254740993 AS n FROM users WHERE id = 1'])
        expect(stdout).toBe('[{"name":"Ann","n":9007199254740993}]\n')
      })

      test('ends at the first statement that fails, and says where it is', async () => {
        const sql = 'SELECT 1;\n\nSELECT nme\nFROM users;\nSELECT 2'
        expect(await shell([], sql)).toEqual({
          code: 1,
          stdout: '1\n',
          stderr:
            'standard input, line 3: no such column: nme\n  SELECT nme\n         ^\nWhat to do: check the name; a text stands in single quotes\n',
        })
        expect(await shell(['--no-bail'], sql)).toMatchObject({ code: 1, stdout: '1\n2\n' })
      })

      test('what stands between BEGIN and COMMIT is applied together, or not at all', async () => {
        const count = 'SELECT count(*) FROM users'
        const insert = "INSERT INTO users (name) VALUES ('Bo')"
        const failed = await shell([], `BEGIN;\n${insert};\nINSERT INTO users (name) VALUES (NULL);\nCOMMIT;`)
        expect(failed).toMatchObject({ code: 1, stderr: expect.stringContaining('NOT NULL constraint failed') })
        const dropped = await shell([], `BEGIN; ${insert};`)
        expect(dropped).toMatchObject({ code: 1, stderr: expect.stringContaining('not committed') })
        for (const refused of ['UPDTE users SET name = 1', 'SAVEPOINT a', "ATTACH 'x' AS x"]) {
          const blind = await shell(['--no-bail'], `BEGIN; ${insert}; ${refused}; COMMIT; ${count}`)
          expect(blind).toMatchObject({
            code: 1,
            stdout: '2\n',
            stderr: expect.stringContaining('nothing of the transaction'),
          })
        }
        const imported = await shell(['BEGIN', '.import people.csv users'])
        expect(imported).toMatchObject({ code: 1, stderr: expect.stringContaining('ROLLBACK would not undo .import') })
        const done = await shell(
          [],
          `${count}; BEGIN; ${insert}; ${count}; DELETE FROM users WHERE name = 'Bo'; COMMIT;`,
        )
        expect(done).toEqual({ code: 0, stdout: '2\n3\n', stderr: '' })
      })
    })

    describe('dot commands', () => {
      const file = (name: string, text: string): void => writeFileSync(join(cluster.directory, name), text)

      test('show the schema, and write results to files', async () => {
        const first = ['.mode csv', '.headers on', '.nullvalue -', '.once out.csv', 'SELECT id, email FROM users']
        const { stdout, stderr } = await shell([
          ...first,
          'SELECT 1 AS one',
          '.tables us%',
          '.schema users',
          '.quit',
          '.foo',
        ])
        const schema = 'CREATE TABLE users (id INTEGER PRIMARY KEY, name TEXT NOT NULL UNIQUE, email TEXT);'
        expect([stdout, stderr]).toEqual([`one\n1\nusers\n${schema}\n`, ''])
        expect(readFileSync(join(cluster.directory, 'out.csv'), 'utf8')).toBe('id,email\n1,-\n2,-\n')
      })

      test('write the whole database as SQL', async () => {
        const { code, stdout, stderr } = await shell(['.dump'])
        expect([code, stderr]).toEqual([0, ''])
        expect(stdout).toContain(
          'CREATE TABLE users (id INTEGER PRIMARY KEY, name TEXT NOT NULL UNIQUE, email TEXT);\n',
        )
        expect(stdout).toMatch(/^INSERT INTO .*users.*'漢字'/m)
        expect(stdout).toMatch(/^COMMIT;\n$/m)
      })

      test('a file that is read ends at its first error, and so does the one that reads it', async () => {
        file('inner.sql', 'SELECT 2;\nSELECT * FROM nowhere;\nSELECT 3;')
        file('outer.sql', 'SELECT 1;\n.read inner.sql\nSELECT 4;')
        const { code, stdout, stderr } = await shell(['.read outer.sql'])
        expect([code, stdout]).toEqual([1, '1\n2\n'])
        expect(stderr).toMatch(
          /^inner\.sql, line 2: no such table: nowhere\n.*outer\.sql, line 2: the rest of inner\.sql/s,
        )
        file('endless.sql', '.read endless.sql')
        expect((await shell(['.read endless.sql'])).stderr).toContain('reads another one')
      })

      test('the mode insert keeps the type of a whole REAL', async () => {
        const { stdout } = await shell(['.mode insert t', 'SELECT 1.0, 1', 'BEGIN', 'SELECT 2, 2.0', 'COMMIT'])
        expect(stdout).toBe('INSERT INTO "t" VALUES(1.0,1);\nINSERT INTO "t" VALUES(2,2.0);\n')
      })

      test('a CSV file becomes a table', async () => {
        file('cities.csv', '\ufeffName,Note\r\n"Zürich, CH","two\nlines"\r\n007,\r\n')
        const { stdout } = await shell([
          '.import cities.csv cities',
          '.mode quote',
          'SELECT * FROM cities',
          'DROP TABLE cities',
        ])
        expect(stdout).toBe("'Zürich, CH','two\nlines'\n'007',''\n")
      })
    })

    describe('a database', () => {
      test('that is missing is not created by a mistyped name', async () => {
        const missing = await runCommand(place(), [...viaUrl('usres'), 'SELECT 1'])
        const words =
          'there is no database usres\nWhat to do: the databases of this application: users; --create creates it\n'
        expect(missing).toEqual({ code: 1, stdout: '', stderr: words })
        expect(await cluster.client().databases.list()).toEqual(['users'])
      })

      test('is found on the machine of a node without a key, by the names that operators use', async () => {
        const { directory, nodes } = cluster
        const local = ['--data-dir', nodes[0]?.dataDir ?? '', 'SELECT name FROM users WHERE id = 1']
        const found = { code: 0, stdout: 'Ann\n', stderr: '' }
        expect(await runCommand({ directory }, ['db', 'shell', 'demo_users', ...local])).toEqual(found)
        expect(await runCommand({ directory }, ['db', 'shell', 'users', '--app', 'demo', ...local])).toEqual(found)
      })
    })

    test('a CSV file adds no row if the table refuses one, which is named', async () => {
      const rows = Array.from({ length: 3_000 }, (_, at) => `${at},"name, ${at === 2_500 ? 5 : at}"`)
      writeFileSync(join(cluster.directory, 'names.csv'), `id,name\n${rows.join('\n')}\n`)
      const { code, stderr } = await shell([
        'CREATE TABLE names (name UNIQUE, id INT, at DEFAULT 1)',
        '.import names.csv names',
      ])
      expect([code, stderr]).toEqual([1, expect.stringContaining('names.csv, line 2502: UNIQUE constraint failed')])
      const rest = await shell(['.import --skip 2502 names.csv names', 'SELECT count(*), min(id), sum(at) FROM names'])
      expect(rest).toEqual({ code: 0, stdout: '499|2501|499\n', stderr: '' })
    })

    test('a terminal has a prompt, completion and history, and Ctrl-C drops what is typed or runs', async () => {
      const history = join(cluster.directory, '.dbcluster_history')
      writeFileSync(history, 'SELECT 41 + 1;\n', { mode: 0o644 })
      const terminal = new CommandTerminal(place(), viaUrl('users'))
      try {
        await terminal.shows('users> ')
        terminal.type('\x1b[A')
        await terminal.shows('SELECT 41 + 1;')
        terminal.type('\r')
        expect(await terminal.shows('users> ')).toContain('│     42 │')

        terminal.type('SELECT id, na')
        terminal.type('\t')
        await terminal.shows('SELECT id, name')
        terminal.type('\rFROM users WHERE id = 1;\r')
        await terminal.shows('  ...> ')
        expect(await terminal.shows('users> ')).toContain('│  1 │ Ann  │\n└────┴──────┘\n1 row (')

        // A trigger has semicolons of its own.
        terminal.type(
          'CREATE TRIGGER t AFTER INSERT ON users BEGIN\rUPDATE users SET email = 1 WHERE id = new.id;\rEND;\r',
        )
        expect(await terminal.shows('users> ')).toContain('done (')

        terminal.type('SELECT 1,\r')
        await terminal.shows('  ...> ')
        terminal.type('\x03')
        await terminal.shows('users> ')
        terminal.type('SELECT 2;\r')
        expect(await terminal.shows('users> ')).toContain('│ 2 │')

        terminal.type('BEGIN;\r')
        await terminal.shows('users*> ')
        terminal.type('DELETE FROM users;\r')
        expect(await terminal.shows('users*> ')).toContain('2 rows affected')
        terminal.type('ROLLBACK;\r')
        await terminal.shows('users> ')

        terminal.type(
          'WITH RECURSIVE c(x) AS (SELECT 1 UNION ALL SELECT x + 1 FROM c) SELECT max(x) FROM c;\rDROP TABLE users;\r',
        )
        await terminal.shows('DROP TABLE users;\n')
        terminal.type('\x03')
        expect(await terminal.shows('users> ')).toContain('cancelled')
        terminal.type('SELECT count(*) FROM users;\r')
        expect(await terminal.shows('users> ')).toContain('│        2 │')
        terminal.type('\x04')
        expect(await terminal.ended()).toBe(0)
        expect(statSync(history).mode & 0o777).toBe(0o600)
        expect(readFileSync(history, 'utf8')).toMatch(/^SELECT 41 \+ 1;\n.*ROLLBACK;\n/s)
      } finally {
        terminal.stop()
      }
    })

    test('a typed transaction runs each statement at once, and none after the node has ended it', async () => {
      const db = await cluster.client().database('users')
      await db.createTable('CREATE TABLE notes (n INTEGER UNIQUE)')
      const stored = async (): Promise<unknown> => (await db.query('SELECT n FROM notes ORDER BY n')).values.flat()
      const terminal = new CommandTerminal(place(), viaUrl('users'))
      const answer = (sql: string, prompt = 'users*> '): Promise<string> => {
        terminal.type(`${sql}\r`)
        return terminal.shows(prompt)
      }
      try {
        await terminal.shows('users> ')
        await answer('BEGIN;')
        expect(await answer('INSERT INTO notes VALUES (1) RETURNING n + 40;')).toContain('41 │')
        expect(await answer('INSERT INTO notes VALUES (1);')).toContain('UNIQUE constraint failed')
        expect(await answer('SAVEPOINT a; DELETE FROM notes; ROLLBACK TO a;')).toMatch(/done.*1 row affected.*done/s)
        expect(await stored()).toEqual([])
        expect(await answer('COMMIT;', 'users> ')).toContain('committed')
        expect(await stored()).toEqual([1])

        await answer('BEGIN; INSERT INTO notes VALUES (2);')
        // This write waits until the node ends the idle transaction.
        await db.execute('INSERT INTO notes VALUES (3)')
        expect(await answer('INSERT INTO notes VALUES (4);')).toContain('nothing of it was applied: it was idle')
        expect(await answer('INSERT INTO notes VALUES (5);')).toContain('this statement was not run')
        expect(await answer('COMMIT;', 'users> ')).toContain('nothing of it was applied')

        await answer('BEGIN; INSERT INTO notes VALUES (6);')
        terminal.type('\x04')
        await terminal.shows('was not committed')
        expect(await terminal.ended()).toBe(1)
        expect(await stored()).toEqual([1, 3])
      } finally {
        terminal.stop()
      }
    })
  })
