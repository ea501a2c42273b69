import { createApiKey } from '@dbcluster/auth'
import { type Client, createClient } from '@dbcluster/client'
import type { Operation, TransferStatus } from '@dbcluster/protocol'
import { eventually, sampleOperations, sampleRequests, type TestCluster } from '@dbcluster/testkit'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { createClient as createLibsqlClient } from '@libsql/client/http'
import { httpRows } from '../support/attack/http-rows.js'
import { runCommand } from '../support/command.js'
import { filesWith } from '../support/files-with.js'
import { killAll, nodeAt } from '../support/placement.js'
import { deleteAll } from '../support/rows.js'

const NODES = [0, 1, 2]

/** Needs a network without databases, and the key `configured`, which writes `gone` and `stays`. */
export const describeErasure = (of: () => TestCluster, store: string): void =>
  describe('names and their owners', () => {
    let cluster: TestCluster
    let admin: Client

    beforeAll(() => {
      cluster = of()
      admin = cluster.httpClient()
    })
    afterAll(async () => {
      await cluster.settled()
      await deleteAll(cluster)
    })

    const clientWith = (apiKey: string, url = cluster.gateway.url): Client => createClient({ url, apiKey })
    const dbcluster = (...args: readonly string[]) =>
      runCommand({ directory: cluster.directory, variables: { DBCLUSTER_API_KEY: cluster.key } }, [
        ...args,
        ...['--url', cluster.gateway.url],
      ])
    const read = async (credential: string, database: string, url?: string): Promise<readonly unknown[]> => {
      await using client = clientWith(credential, url)
      const { rows } = await (await client.database(database, { open: false })).query('SELECT v FROM t ORDER BY v')
      return rows.map(({ v }) => v)
    }
    const everywhere = (what: string, operation: Operation, credential = cluster.key) =>
      Promise.all(NODES.map((node) => eventually(what, () => cluster.ask(node, operation as never, { credential }))))

    /** A database whose value is in its file, in a backup and in its history. */
    const make = async (database: string, value: string): Promise<void> => {
      const db = await eventually(`${database} is made`, () => admin.database(database))
      await db.transaction(['CREATE TABLE t (v)', { sql: 'INSERT INTO t VALUES (?)', args: [value] }])
      // A backup fails if its node stops leading, as a young leader on a busy machine may.
      await eventually(`${database} has a backup`, () => admin.backups.create(database))
      await db.execute('UPDATE t SET v = ?', [value])
      await db.history()
      await everywhere(`all nodes know ${database}`, { op: 'settings', database })
    }

    /** A key as earlier releases make it. */
    const keyByName = async (...databases: string[]) => {
      const { key, record } = createApiKey({ app: 'demo', scope: 'admin' })
      await cluster.ask(0, { op: 'createKey', hash: record.hash, scope: 'admin', databases })
      await everywhere('all nodes know the key', { op: 'whoami' }, key)
      return { key, id: record.id }
    }

    const keyFor = async (database: string) => {
      const made = await admin.keys.create({ database, scope: 'admin', name: `owner of ${database}` })
      await everywhere('all nodes know the key', { op: 'whoami' }, made.key)
      return made
    }

    /** What the two owners of the name `acme` have. */
    const first = { key: '', token: '', export: '', at: new Date(), position: '', byName: '' }
    const second = { key: '', byName: '' }

    describe('two owners of one name', () => {
      test('a key and a token work on every way in, and survive a restore over their database', async () => {
        await make('acme', 'FIRST-OWNER')
        first.key = (await keyFor('acme')).key
        await using own = clientWith(first.key)
        first.token = (await own.tokens.create('acme', { scope: 'write' })).token
        await own.backups.restore('acme', { replace: true, at: new Date() })
        const libsql = createLibsqlClient({ url: nodeAt(cluster, 1).url, authToken: first.token })
        expect((await libsql.execute('SELECT v FROM t')).rows[0]?.v).toBe('FIRST-OWNER')
        libsql.close()
        for (const credential of [first.key, first.token]) {
          await everywhere(
            'a read',
            { op: 'query', database: 'acme', statement: { sql: 'SELECT v FROM t' } },
            credential,
          )
          await expect(read(credential, 'other')).rejects.toMatchObject({ code: 'FORBIDDEN' })
        }
        const { entries } = await (await own.database('acme')).history({ values: true })
        expect(JSON.stringify(entries)).toContain('FIRST-OWNER')
        Object.assign(first, { at: new Date(), position: entries[0]?.position })
      })

      test('a revoked key ends its tokens, also under the lease of a serving process', async () => {
        const { stdout: key } = await dbcluster('keys', 'create', '--for', 'acme', '--name', 'short life')
        await everywhere('all nodes know the key', { op: 'whoami' }, key.trim())
        const place = { directory: cluster.directory, variables: { DBCLUSTER_API_KEY: key.trim() } }
        const token = (await runCommand(place, ['keys', 'token', 'acme', '--url', cluster.gateway.url])).stdout.trim()
        const reads = () => read(token, 'acme', nodeAt(cluster, 0).url)
        for (let count = 0; count < 10; count += 1) expect(await reads()).toEqual(['FIRST-OWNER'])
        expect(await admin.keys.revoke(key.trim())).toMatchObject({
          name: 'short life',
          database: 'acme',
          revoked: true,
        })
        const isRefused = () =>
          reads().then(
            () => false,
            ({ code }) => code === 'UNAUTHENTICATED',
          )
        // A lease that nobody ends stands for two minutes.
        await eventually('the token is refused', isRefused, { limitMs: 30_000 })
      })

      test('a plain deletion names the keys that open the name until it is reused', async () => {
        const { key, id } = await keyByName('acme')
        first.byName = key
        const exported = await cluster.ask(
          0,
          { op: 'export', database: 'acme', format: 'sql' },
          { credential: first.key },
        )
        first.export = exported.transfer
        for (const node of NODES)
          for (let count = 0; count < 5; count += 1) await read(first.key, 'acme', nodeAt(cluster, node).url)
        expect(await admin.databases.deleteAndListKeys('acme')).toEqual({ deleted: true, keys: [{ id }] })
        await expect(
          eventually('it is refused', () =>
            read(first.key, 'acme').then(
              () => false,
              (error) => error,
            ),
          ),
        ).resolves.toMatchObject({ details: { reason: 'database_deleted' } })
        expect(await admin.databases.list()).toEqual([])
        await make('acme', 'SECOND-OWNER')
        second.key = (await keyFor('acme')).key
        second.byName = (await keyByName('acme')).key
        await expect(read(first.byName, 'acme')).rejects.toMatchObject({ code: 'UNAUTHENTICATED' })
      })

      test('the first owner is refused on every route', async () => {
        const openings: string[] = []
        for (const credential of [first.key, first.token]) {
          for (const url of [cluster.gateway.url, nodeAt(cluster, 2).url])
            for (const row of httpRows(url, 'acme')) {
              const attacker = { name: 'first owner', credential, reads: false }
              for (const attempt of row.attempts(attacker)) {
                if (attempt.kind !== 'http') continue
                const response = await fetch(attempt.url, attempt)
                await response.arrayBuffer()
                if (!row.held(attacker).includes(String(response.status)))
                  openings.push(`${row.target}: ${response.status}`)
              }
            }
          for (const operation of Object.values(sampleOperations('acme'))) {
            const code = await cluster.ask(1, operation as never, { credential }).then(
              () => 'ok',
              (error) => error.code,
            )
            if (code !== 'UNAUTHENTICATED') openings.push(`${operation.op}: ${code}`)
          }
        }
        expect(openings).toEqual([])
      })

      test.each(['key', 'byName'] as const)(
        'the second owner (%s) finds nothing of the first on any route',
        async (kind) => {
          const key = second[kind]
          await using own = clientWith(key)
          const db = await own.database('acme')
          const all = await admin.backups.of('acme')
          const generation = all.at(-1)?.generation ?? 0
          expect(all[0]?.generation).toBeLessThan(generation)
          const pages = sampleRequests('acme')
            .filter(({ method }) => method === 'GET')
            .map(({ path }) => path)
          const export1 = `/v1/transfers/${first.export}`
          for (const path of [...pages, '/v1/history/acme?values=true', '/v1/jobs', export1, `${export1}/0`]) {
            const { text } = await cluster.http.request(path, { key })
            const earlier = [...text.matchAll(/"generation":(\d+)/g)].filter(([, found]) => Number(found) < generation)
            expect([path, /FIRST-OWNER|"kind":"(restore|deleted)"/.test(text), earlier]).toEqual([path, false, []])
          }
          expect(await cluster.http.request(export1, { key })).toMatchObject({ status: 404 })
          expect(JSON.stringify(await db.history({ values: true }))).toContain('SECOND-OWNER')
          expect(await own.backups.list()).toMatchObject([{ backups: (await own.backups.of('acme')).length }])
          expect((await own.backups.check('acme')).checked).toBeLessThan(all.length)
          for (const moment of [{ at: first.at }, { before: first.position }])
            await expect(own.backups.restore('acme', { replace: true, ...moment })).rejects.toMatchObject({
              code: 'BACKUP_NOT_FOUND',
            })
          const network = 'a'.repeat(32)
          await expect(own.backups.restore('acme', { replace: true, network })).rejects.toMatchObject({
            code: 'FORBIDDEN',
          })
          await expect(db.purgeHistory()).rejects.toMatchObject({ code: 'FORBIDDEN' })
          await expect(own.databases.erase('acme')).rejects.toMatchObject({ code: 'FORBIDDEN' })
          expect(await read(key, 'acme')).toEqual(['SECOND-OWNER'])
        },
      )
    })

    describe('an erasure', () => {
      /** The files with a value, apart from those of some databases. */
      const found = (value: string, ...except: readonly string[]): readonly string[] =>
        [cluster.directory, store]
          .flatMap((directory) => filesWith(directory, value))
          .filter((file) => !except.some((database) => file.includes(`demo_${database}`)))

      test('of a deleted database leaves nothing of any of its owners', async () => {
        await admin.databases.delete('acme')
        const before = found('FIRST-OWNER').join('\n')
        for (const place of [/quarantine/, /^databases/m, /^(packs|history)/m]) expect(before).toMatch(place)
        const { code, stdout } = await dbcluster('db', 'delete', 'acme', '--erase', '--yes')
        expect([code, stdout]).toEqual([0, expect.stringMatching(/^acme is erased\nKeys that have lost the name: /)])
        expect([...found('FIRST-OWNER'), ...found('SECOND-OWNER')]).toEqual([])
        await expect(read(first.byName, 'acme')).rejects.toMatchObject({ code: 'UNAUTHENTICATED' })
        await expect(admin.backups.restore('acme')).rejects.toMatchObject({ code: 'BACKUP_NOT_FOUND' })
        expect([await admin.keys.list({ database: 'acme' }), await admin.databases.list()]).toEqual([[], []])
      })

      test('lists the copies, and a node that was away erases when it returns', async () => {
        await Promise.all([make('gone', 'MARKED-VALUE'), make('stays', 'OTHER-VALUE')])
        const db = await admin.database('gone')
        await Promise.all([db.branch('twig'), admin.backups.restore('gone', { as: 'restored' })])
        await db.branch('reused')
        await admin.databases.delete('reused')
        await (await admin.database('stays')).branch('reused')
        await db.changeSettings({ protected: true })
        await expect(admin.databases.erase('gone')).rejects.toMatchObject({ code: 'DATABASE_PROTECTED' })
        await db.changeSettings({ protected: false })
        const { key, id } = await keyByName('gone', 'stays')
        await cluster.ask(0, { op: 'export', database: 'gone', format: 'sql' })
        await eventually('the export waits', () => found('MARKED-VALUE').some((file) => file.includes('transfers')))
        const away = nodeAt(cluster, 2)
        await killAll(away)
        const repeat = { op: 'erase', database: 'reused', job: 'd'.repeat(32), repeated: true } as const
        await expect(cluster.ask(0, repeat)).rejects.toMatchObject({
          code: 'OUTCOME_UNKNOWN',
          message: expect.stringContaining('new owner'),
        })
        let status = await eventually('the erasure begins', async () => {
          const answer = await cluster.http.request(`/v1/database/gone?erase=true&job=${'e'.repeat(32)}`, {
            method: 'DELETE',
          })
          if (answer.status !== 200) throw new Error(answer.text)
          return answer.body as TransferStatus
        })
        while (status.phase !== 'done') status = await cluster.ask(0, { op: 'transfer', transfer: status.transfer })
        expect(status.erased).toEqual({
          keys: [id, expect.any(String)],
          copies: ['restored', 'reused', 'twig'].map((database) => ({ database, deleted: database === 'reused' })),
          other_networks: [],
          pending_nodes: [{ peer_id: away.peerId, name: expect.any(String) }],
        })
        expect(status.notes).toEqual([expect.stringContaining('It does so by itself when it is back')])
        const left = (): readonly string[] => found('MARKED-VALUE', 'twig', 'restored', 'reused')
        const awayFolder = away.dataDir.slice(cluster.directory.length + 1)
        expect(left().filter((file) => !file.startsWith(awayFolder))).toEqual([])
        expect(left()).not.toEqual([])
        for (const credential of [key, cluster.keys.configured ?? '']) {
          await expect(read(credential, 'gone')).rejects.toMatchObject({ code: 'FORBIDDEN' })
          expect(await read(credential, 'stays')).toEqual(['OTHER-VALUE'])
        }

        await away.start()
        await eventually('it has erased', () => /A database was erased on this node.*demo_gone/.test(away.output))
        expect(left()).toEqual([])
        expect(JSON.stringify(await (await admin.database('stays')).history({ values: true }))).toContain('OTHER-VALUE')
        expect(await read(cluster.key, 'twig')).toEqual(['MARKED-VALUE'])
      })

      test('leaves the next owner of the name alone', async () => {
        await expect(admin.database('gone')).rejects.toMatchObject({ code: 'DATABASE_NOT_FOUND' })
        await admin.databases.create('gone')
        await make('gone', 'NEXT-OWNER')
        await admin.databases.delete('gone')
        await admin.backups.restore('gone')
        expect(await read(cluster.key, 'gone')).toEqual(['NEXT-OWNER'])
      })
    })
  })
