import { createHash } from 'node:crypto'
import { readFileSync, writeFileSync } from 'node:fs'
import { readdir } from 'node:fs/promises'
import { join } from 'node:path'
import { gunzipSync, gzipSync } from 'node:zlib'
import type { Client } from '@dbcluster/client'
import { inTurn, type TestCluster } from '@dbcluster/testkit'
import { beforeAll, describe, expect, test } from '@jest/globals'
import { runCommand } from '../support/command.js'

/** The files are written to `folder`, whose folder `store` is the store for backups. */
export const describeFileFormats = (of: () => TestCluster, folder: string): void =>
  describe('CSV and SQL files', () => {
    let cluster: TestCluster
    let client: Client
    beforeAll(() => {
      cluster = of()
      client = cluster.client()
    })

    const dbcluster = (...args: readonly string[]) =>
      runCommand({ directory: folder, variables: { DBCLUSTER_API_KEY: cluster.key } }, [
        ...args,
        '--url',
        cluster.gateway.url,
      ])
    const shell = (...lines: readonly string[]) =>
      dbcluster('db', 'shell', 'work', '--create', '--mode', 'quote', ...lines)
    const file = (name: string, content: string | Uint8Array): void => writeFileSync(join(folder, name), content)
    const rowsOf = async (name: string, sql: string): Promise<unknown> =>
      (await (await client.database(name)).query(sql)).values

    const EXCEL = Buffer.from('Preise;;\r\n;;\r\nplz;name;preis\r\n01067;Zoë;1.234,50\r\n', 'latin1')

    test('CSV from Excel gives the same table through the command, the shell, HTTP and the SDK', async () => {
      file('Preise 2024.csv.gz', gzipSync(EXCEL))
      const command = await dbcluster('db', 'import', 'command', 'Preise 2024.csv.gz')
      const added = await shell(".import 'Preise 2024.csv.gz' t")
      const init = { method: 'POST', headers: { 'x-api-key': cluster.key }, body: EXCEL }
      const http = await (await fetch(`${cluster.gateway.url}/v1/database/import?database=http`, init)).json()
      const sdk = await client.databases.import('sdk', EXCEL, {
        table: 't',
        skip: 2,
        encoding: 'latin1',
        separator: ';',
        decimal: ',',
      })
      expect(sdk).toEqual({ tables: 1, rows: 1, notes: [expect.stringContaining('"01067"')] })
      const { notes } = http as { notes: readonly string[] }
      expect(notes).toHaveLength(5)
      const stderr = notes.map((note) => `Preise 2024.csv.gz: ${note}\n`).join('')
      for (const outcome of [command, added]) expect(outcome).toMatchObject({ code: 0, stderr })
      for (const [name, table] of Object.entries({ command: 'Preise_2024', work: 't', http: 'http', sdk: 't' }))
        expect(await rowsOf(name, `SELECT * FROM ${table}`)).toEqual([['01067', 'Zoë', 1234.5]])
    })

    const PLAIN = 'id,name,price\n1,Zoë,20.25\n2,Bob,7.5\n'
    const ROWS = [
      [1, 'Zoë', 20.25],
      [2, 'Bob', 7.5],
    ]
    const DUMP = `CREATE TABLE t (id, name, price);\nINSERT INTO t VALUES (1, 'Zoë', 20.25), (2, 'Bob', 7.5);\n`

    const FILES: readonly [name: string, content: string | Uint8Array, note: string][] = [
      ['plain.csv', PLAIN, ''],
      ['windows.csv', Buffer.from(PLAIN, 'latin1'), 'read as windows-1252'],
      [
        'semicolons.csv',
        PLAIN.replaceAll(',', ';').replaceAll('.', ','),
        '"20,25" in the column "price" was read as 20.25',
      ],
      ['tabs.csv', PLAIN.replaceAll(',', '\t'), 'separated by "\\t"'],
      ['ends.csv', `${PLAIN.replace('\n', '\r\n')}\r\n`, ''],
      ['title.csv', `Report,,\n,,\n${PLAIN}`, 'the header is in line 3'],
      ['windows.sql', Buffer.from(DUMP, 'latin1'), 'read as windows-1252'],
      ['dump.sql.gz', gzipSync(DUMP), ''],
    ]

    // `load-csv` and `load-script` of the package `copies` read each kind.
    test.each(inTurn(FILES, 2))(
      '%s gives the same rows in a new database, a new table and a table that exists',
      async (name, content, note) => {
        file(name, content)
        const stem = name.split('.')[0] ?? ''
        const isCsv = name.endsWith('.csv')
        const outcomes = [await dbcluster('db', 'import', 'each', name)]
        expect(await rowsOf('each', `SELECT * FROM ${isCsv ? stem : 't'}`)).toEqual(ROWS)
        await client.databases.delete('each')
        if (isCsv) {
          const create = `CREATE TABLE old_${stem} (id INTEGER PRIMARY KEY, name TEXT, price REAL)`
          outcomes.push(await shell(`.import ${name} new_${stem}`, create, `.import ${name} old_${stem}`))
          for (const table of [`new_${stem}`, `old_${stem}`])
            expect(await rowsOf('work', `SELECT * FROM ${table}`)).toEqual(ROWS)
        }
        for (const outcome of outcomes)
          expect(outcome).toMatchObject({ code: 0, stderr: note === '' ? '' : expect.stringContaining(note) })
      },
    )

    test('the shell matches a header in another spelling, assigns an empty key, and names one that is no number', async () => {
      file('contacts.csv', 'ID,Name,E-Mail\r\n,Ann,ann@example.com\r\n')
      file('key.csv', 'id,name\nseven,Bob\n')
      const create = 'CREATE TABLE contacts (id INTEGER PRIMARY KEY, name, email)'
      expect(
        await shell(create, '.import contacts.csv contacts', 'SELECT * FROM contacts', '.import key.csv contacts'),
      ).toEqual({
        code: 1,
        stdout: "1,'Ann','ann@example.com'\n",
        stderr: expect.stringMatching(/"E-Mail" was taken for the column "email".*key\.csv, line 2: .*column "id"/s),
      })
    })

    test('scripts may skip a header, set a separator for their output, and import an empty file', async () => {
      file('places.csv', 'name,city\nAnn,Bonn\n')
      file('nothing.csv', '')
      const imports = ['.import --skip 1 places.csv places', '.import places.csv places', '.import nothing.csv places']
      expect(await shell('.mode list', ".separator ' | '", ...imports, 'SELECT name, city FROM places')).toMatchObject({
        code: 0,
        stdout: 'Ann | Bonn\nAnn | Bonn\n',
        stderr: expect.stringContaining('nothing.csv: the file is empty'),
      })
    })

    test('an imported trigger finds the index of its upsert', async () => {
      const index = "CREATE TABLE p (x REAL); CREATE UNIQUE INDEX i ON p (x || ''); CREATE TABLE t (v);"
      const upsert = "INSERT INTO p VALUES (new.v) ON CONFLICT (x || '') DO NOTHING"
      await client.databases.import('upsert', `${index} CREATE TRIGGER g AFTER INSERT ON t BEGIN ${upsert}; END;`)
      await (await client.database('upsert')).execute('INSERT INTO t VALUES (1.5), (1.5)')
      expect(await rowsOf('upsert', 'SELECT x FROM p')).toEqual([[1.5]])
      await client.databases.delete('upsert')
    })

    test('the data version in a backup of an earlier release is no application id, after a restore or an import', async () => {
      await client.databases.import('early', DUMP)
      expect(await dbcluster('backup', 'now', 'early')).toMatchObject({ code: 0 })
      const stored = await readdir(join(folder, 'store'), { recursive: true })
      const [name = ''] = stored
        .filter((path) => path.includes('_early') && path.endsWith('.sqlite.gz'))
        .sort()
        .reverse()
      const [path, recordPath] = [join('store', name), join('store', name.replace('.sqlite.gz', '.json'))]
      const content = gunzipSync(readFileSync(join(folder, path)))
      content.writeUInt32BE(1_656_869_061, 68)
      // An image has the header of a replica. The earlier release wrote its copies with SQLite 3.53 and a rollback journal.
      content.fill(1, 18, 20)
      content.writeUInt32BE(3_053_000, 96)
      const packed = gzipSync(content, { level: 1 })
      const record = JSON.parse(readFileSync(join(folder, recordPath), 'utf8')) as object
      const sha256 = createHash('sha256').update(content).digest('hex')
      file(path, packed)
      file(recordPath, JSON.stringify({ ...record, sha256, stored_bytes: packed.length }))
      expect(await dbcluster('db', 'restore', 'early', '--as', 'early-restored')).toMatchObject({ code: 0 })
      expect((await client.databases.import('early-file', packed)).notes).toEqual([
        expect.stringContaining('1656869061'),
      ])
      for (const database of ['early-restored', 'early-file']) {
        expect(await rowsOf(database, 'SELECT application_id, count(*) FROM pragma_application_id, t')).toEqual([
          [0, 2],
        ])
        await client.databases.delete(database)
      }
    })

    test('a file with a bad line imports nothing, and the error has file, line and cause', async () => {
      file('bad.csv', 'a,b\n1,2\n3\n')
      expect([await dbcluster('db', 'import', 'bad', 'bad.csv'), await shell('.import bad.csv bad')]).toMatchObject([
        { code: 1, stderr: expect.stringMatching(/^line 3: .* has 1 field.* \(in bad\.csv\)\n/) },
        { code: 1, stderr: expect.stringMatching(/^bad\.csv, line 3: .* has 1 field/) },
      ])
      expect(await client.databases.list()).not.toContain('bad')
      expect(await rowsOf('work', `SELECT name FROM sqlite_schema WHERE name = 'bad'`)).toEqual([])
    })

    test('a file that needs many requests arrives whole or not at all, and empty keys are assigned', async () => {
      const csv = (twice: number): string =>
        `ID;Name;uuid\n${Array.from({ length: 24_000 }, (_, at) => `;name ${at === twice ? 5 : at};`).join('\n')}`
      file('twice.csv', csv(21_234))
      file('once.csv', csv(-1))
      const create = 'CREATE TABLE many (id INTEGER PRIMARY KEY, name UNIQUE, uuid INT NOT NULL DEFAULT 7)'
      const refused = await shell(create, '.import twice.csv many')
      expect(refused).toMatchObject({
        code: 1,
        stderr: expect.stringContaining('twice.csv, line 21236: UNIQUE constraint failed: many.name'),
      })
      const added = await shell(
        '.separator ;',
        '.import once.csv many',
        'SELECT count(*), max(id), min(uuid) FROM many',
        '.tables import%',
      )
      expect(added).toEqual({ code: 0, stdout: '24000,24000,7\n', stderr: '' })
    })

    test('each REAL and text of a file arrives exactly, and each empty key gets a random default', async () => {
      const reals = Array.from({ length: 12_000 }, (_, at) => Math.sin(at + 1) * 10 ** ((at % 30) - 15))
      const rows = [...reals, 5e-324].map((real, at) => [real, `"\\u0041\t😀 ${at}`] as const)
      const create = 'CREATE TABLE exact (id PRIMARY KEY DEFAULT (hex(randomblob(8))), x REAL, t TEXT)'
      for (const some of [rows.slice(0, 100), rows]) {
        file('exact.csv', `id,x,t\n${some.map(([real, text]) => `,${real},""${text}"\n`).join('')}`)
        expect(await shell('DROP TABLE IF EXISTS exact', create, '.import exact.csv exact')).toMatchObject({ code: 0 })
        expect(await rowsOf('work', 'SELECT x, t FROM exact WHERE length(id) = 16 ORDER BY rowid')).toEqual(some)
      }
    })

    test('both forms of an export come back equal, and the plain one warns of formulas', async () => {
      const columns = '(id INTEGER PRIMARY KEY, t TEXT, n REAL, b BLOB, any)'
      const values = `(1, '=1+1', -5, x'00ff', 2.0), (2, '007', NULL, x'', 1e20), (3, '', 9e999, NULL, 9007199254740993), (4, NULL, 0.1, x'12', 'x')`
      await shell(`CREATE TABLE notes ${columns}`, `INSERT INTO notes VALUES ${values}`)
      const plain = await dbcluster('db', 'export', 'work', 'plain.csv', '--table', 'notes')
      expect(plain.stderr).toContain('plain.csv: a spreadsheet would compute 1 text as a formula, such as "=1+1"')
      expect((await dbcluster('db', 'export', 'work', 'sheet.csv', '--table', 'notes', '--spreadsheet')).stderr).toBe(
        '',
      )
      const url = `${cluster.gateway.url}/v1/database/export?database=work&format=csv&table=notes&spreadsheet=true`
      const sheet = Buffer.from(await (await fetch(url, { headers: { 'x-api-key': cluster.key } })).arrayBuffer())
      expect(sheet).toEqual(readFileSync(join(folder, 'sheet.csv')))
      expect(sheet.toString()).toContain(`1,"'=1+1",-5.0,x'00FF',2.0`)
      const exact = (table: string) =>
        rowsOf('work', `SELECT id, quote(t), quote(n), quote(b), quote(any) FROM ${table}`)
      for (const form of ['plain', 'sheet']) {
        const imports = [`.import ${form}.csv ${form}`, `.import ${form}.csv ${form}_new`]
        expect(await shell(`CREATE TABLE ${form} ${columns}`, ...imports)).toMatchObject({ code: 0 })
        for (const table of [form, `${form}_new`]) expect(await exact(table)).toEqual(await exact('notes'))
      }
    })

    test('the shell reads a script in windows-1252', async () => {
      file('old.sql', Buffer.from("SELECT 'Zoë\r\n\x80';\r\n", 'latin1'))
      expect(await shell('.read old.sql')).toEqual({
        code: 0,
        stdout: "'Zoë\n€'\n",
        stderr: expect.stringContaining('read as windows-1252'),
      })
    })

    test('orphan rows and the application id stay through writes, sleep, a backup and its import', async () => {
      file(
        'old.sql',
        'PRAGMA application_id=1196444487; CREATE TABLE p (id INTEGER PRIMARY KEY); CREATE TABLE c (p REFERENCES p, n); INSERT INTO c VALUES (5, 0);',
      )
      expect((await dbcluster('db', 'import', 'old', 'old.sql')).stderr).toContain(
        '1 orphan row kept in c, without a parent row in p',
      )
      const old = await client.database('old')
      await old.execute('UPDATE c SET n = 1')
      await expect(old.execute('INSERT INTO c VALUES (6, 0)')).rejects.toMatchObject({
        code: 'SQLITE_CONSTRAINT_FOREIGNKEY',
      })
      await old.hibernate()
      for (const name of ['old', 'work'])
        expect(await dbcluster('backup', 'now', name)).toEqual({ code: 0, stdout: expect.any(String), stderr: '' })
      expect(await dbcluster('db', 'restore', 'old', '--as', 'restored')).toMatchObject({ code: 0 })
      const stored = await readdir(join(folder, 'store'), { recursive: true })
      for (const name of ['old', 'work']) {
        const backups = stored.filter((path) => path.includes(`_${name}`) && path.endsWith('.sqlite.gz'))
        await client.databases.import(`${name}-file`, readFileSync(join(folder, 'store', backups.sort().at(-1) ?? '')))
      }
      const exported = await client.databases.import('exported', await old.export())
      expect(exported).toEqual({ tables: 2, rows: 1, orphans: [{ table: 'c', parent: 'p', rows: 1 }] })
      const sql = 'SELECT application_id, p, (SELECT count(*) FROM sqlite_schema) FROM pragma_application_id, c'
      for (const name of ['old', 'restored', 'old-file', 'exported'])
        expect(await rowsOf(name, sql)).toEqual([[1196444487, 5, 2]])
      for (const name of ['work', 'work-file']) expect(await rowsOf(name, 'PRAGMA application_id')).toEqual([[0]])
    })
  })
