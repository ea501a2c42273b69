import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { type Client, createClient } from '@dbcluster/client'
import { eventually, type TestCluster } from '@dbcluster/testkit'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { runCommand } from '../support/command.js'
import { filesWith } from '../support/files-with.js'
import { deleteAll } from '../support/rows.js'

const ALL = ['--match', 'tenant-*', '--match', 'model']

/** Needs a network without databases, and the key `one`, which reads `tenant-c`. */
export const describeFleet = (of: () => TestCluster, store: string): void =>
  describe('databases from a template', () => {
    let cluster: TestCluster
    let client: Client

    const dbcluster = (...args: readonly string[]) =>
      runCommand({ directory: cluster.directory, variables: { DBCLUSTER_API_KEY: cluster.key } }, [
        ...args,
        ...['--url', cluster.gateway.url],
      ])
    const addFile = (name: string, sql: string): void =>
      writeFileSync(join(cluster.directory, 'migrations', `${name}.sql`), sql)
    const open = (name: string) => client.database(name, { open: false })
    const signUp = (name: string, from = 'model') => client.databases.create(name, { from, wake: false })

    /** Waits until each node has these groups. */
    const expectGroups = async (...expected: string[]): Promise<void> => {
      for (const node of cluster.nodes.filter(({ running }) => running))
        await eventually(`node ${node.index} lists the groups`, async () => {
          const { groups } = await cluster.ask<'behind'>(node.index, { op: 'behind' })
          expect(groups.map(({ state, missing, databases }) => `${state} [${missing}]: ${databases}`).sort()).toEqual(
            expected,
          )
          return true
        })
    }

    beforeAll(async () => {
      cluster = of()
      client = cluster.httpClient()
      mkdirSync(join(cluster.directory, 'migrations'))
      addFile('1_notes', 'CREATE TABLE notes (text TEXT, at DEFAULT CURRENT_TIMESTAMP)')
      await client.database('model')
      await dbcluster('migrate', 'migrations', 'model')
      await Promise.all(['tenant-a', 'tenant-b', 'tenant-c'].map((name) => signUp(name)))
    })
    afterAll(async () => {
      await cluster.settled()
      await deleteAll(cluster)
    })

    describe('the list of who is behind', () => {
      test('follows a migration that begins with one database, and wakes none', async () => {
        await expectGroups()
        await client.backups.create('tenant-b')
        addFile('2_done', 'ALTER TABLE notes ADD COLUMN done')
        expect(await dbcluster('migrate', 'migrations', ...ALL, '--first', '1')).toMatchObject({
          code: 2,
          stdout: 'tenant-a: applied 2_done\n4 databases: 1 migrated, 3 not tried\n',
        })
        await expectGroups('ahead []: tenant-a')
        await dbcluster('migrate', 'migrations', 'model')
        await expectGroups('behind [2_done]: tenant-b,tenant-c')
        expect(await dbcluster('db', 'behind')).toMatchObject({
          code: 2,
          stdout: expect.stringContaining(
            'behind model, without 2_done\n  2 databases: tenant-b, tenant-c\n4 databases: 1 up to date, 2 behind, 1 without a template\n',
          ),
        })
        expect((await client.network.overview()).problems).toMatchObject([
          { condition: 'DbclusterDatabasesBehind', summary: expect.stringMatching(/^2 databases/) },
        ])
        expect(await client.databases.list({ status: 'active' })).toEqual(['model'])
      })

      test('tells a credential nothing of a template that it cannot open', async () => {
        await using own = createClient({ url: cluster.gateway.url, apiKey: cluster.keys.one ?? '' })
        expect(await own.databases.behind()).toMatchObject({ counts: { withoutTemplate: 1 }, groups: [] })
        await expect(own.databases.behind({ template: 'model' })).rejects.toMatchObject({ code: 'FORBIDDEN' })
        await expect(client.databases.behind({ template: 'typo' })).rejects.toMatchObject({
          code: 'DATABASE_NOT_FOUND',
        })
      })

      test('has a database again after an older state has replaced it, as the result says too', async () => {
        const older = { isBehind: true, notes: expect.arrayContaining([expect.stringContaining('its template model')]) }
        expect(await (await open('tenant-b')).branch('old', { wake: false })).toMatchObject(older)
        expect(await dbcluster('migrate', 'migrations', ...ALL)).toMatchObject({ code: 0 })
        await expectGroups()
        expect((await client.network.overview()).problems).toEqual([])
        expect((await client.databases.behind({ copies: true })).groups).toMatchObject([{ databases: ['old'] }])
        await client.backups.create('old')
        expect(await client.backups.restore('old', { as: 'tenant-b', replace: true, wake: false })).toMatchObject(older)
        expect(
          await client.databases.import('tenant-c', 'CREATE TABLE t (a);', { replace: true, wake: false }),
        ).toMatchObject(older)
        await expectGroups('behind [1_notes,2_done]: tenant-c', 'behind [2_done]: tenant-b')
        await client.databases.delete('tenant-c')
      })

      test('notices a definition from an open transaction, and ignores its spelling', async () => {
        await (await open('tenant-a')).transaction((tx) => tx.execute('CREATE INDEX by_text ON notes (text)'))
        await expectGroups('behind [2_done]: tenant-b', 'different []: tenant-a')
        await (await open('model')).execute('create index "By_Text" on NOTES( /* same */ text)')
        await expectGroups('behind [2_done]: tenant-b')
      })

      test("has a sign-up from a customer's database, and never compares it with a later customer of that name", async () => {
        await signUp('agency', 'tenant-b')
        await signUp('client', 'agency')
        await expectGroups(...['agency', 'client', 'tenant-b'].map((name) => `behind [2_done]: ${name}`))
        expect((await client.databases.behind({ match: ['client'] })).groups).toMatchObject([{ template: 'model' }])
        expect((await client.network.overview()).problems).toMatchObject([
          { summary: expect.stringMatching(/^3 databases/) },
        ])
        await client.databases.delete('agency')
        await signUp('agency')
        await expectGroups('behind [2_done]: tenant-b', 'unknown [null]: client')
        await client.databases.delete('agency')
        await client.databases.create('agency', { wake: false })
        await expectGroups('behind [2_done]: tenant-b', 'unknown [null]: client')
        for (const name of ['agency', 'client']) await client.databases.delete(name)
      })
    })

    test('an erasure with copies takes branches and restored copies, and spares what belongs to others', async () => {
      await signUp('globex')
      await (await open('globex')).branch('kept', { wake: false })
      await cluster.ask(0, { op: 'changeSettings', database: 'kept', protected: true })
      await signUp('reseller', 'globex')
      await (await open('globex')).execute("INSERT INTO notes (text) VALUES ('MARKED-GLOBEX')")
      await client.backups.create('globex')
      await client.backups.restore('globex', { as: 'globex-restored', wake: false })
      await (await open('globex-restored')).branch('nested', { wake: false })
      await client.databases.delete('globex-restored')
      const { code, stdout } = await dbcluster('db', 'delete', 'globex', '--erase', '--with-copies', '--yes')
      expect([code, stdout]).toEqual([
        1,
        'globex is erased\nCopies that went with it: globex-restored, nested\nThe copy kept still has its rows\nThe copy reseller still has its rows\n',
      ])
      expect([cluster.directory, store].flatMap((directory) => filesWith(directory, 'MARKED-GLOBEX'))).toEqual([])
      expect((await client.databases.behind({ match: ['reseller'] })).groups).toMatchObject([
        { state: 'unknown', template: 'globex' },
      ])
      await cluster.ask(0, { op: 'changeSettings', database: 'kept', protected: false })
      expect(await client.databases.erase('globex', { withCopies: true })).toMatchObject({
        erasedCopies: ['kept'],
        copies: [{ database: 'reseller' }],
        pendingNodes: [],
      })
      await client.databases.delete('reseller')
    })

    test('an erasure with copies names them first, and spares the copies of an earlier customer and of an independent copy', async () => {
      await signUp('shop')
      await client.backups.create('shop')
      const at = new Date()
      await client.databases.delete('shop')
      await client.backups.restore('shop', { as: 'alice', wake: false })
      await signUp('shop', 'tenant-a')
      await client.backups.restore('shop', { as: 'again', at, wake: false })
      expect((await client.databases.behind({ match: ['again'] })).templates).toEqual(['model'])
      await client.databases.erase('again')
      for (const copy of ['own', 'sold']) await (await open('shop')).branch(copy, { wake: false })
      await (await open('sold')).branch('of-sold', { wake: false })
      await cluster.ask(0, { op: 'changeSettings', database: 'sold', labels: { branch_of: null } })
      expect(await client.databases.list({ labels: { restored_from: 'shop' } })).toEqual([])
      expect(await (await open('alice')).diff('shop')).toMatchObject({ originalDeleted: true })
      const left = ['alice', 'of-sold', 'sold']
      const outcome = { erasedCopies: ['own'], copies: left.map((database) => ({ database, deleted: false })) }
      expect(await client.databases.previewErasure('shop')).toMatchObject(outcome)
      const asked = await dbcluster('db', 'delete', 'shop', '--erase', '--with-copies')
      expect(asked.stderr).toContain('Copies that go with shop: own\nCopies that stay: alice, of-sold, sold\n')
      expect(await client.databases.erase('shop', { withCopies: true })).toMatchObject(outcome)
      for (const database of left) await client.databases.delete(database)
    })

    test('a schema is recorded although the node of its leader dies right after the change', async () => {
      const { meta } = await cluster.answer(0, {
        op: 'query',
        database: 'tenant-a',
        statement: { sql: 'SELECT 1' },
        consistency: 'strong',
      })
      const leader = cluster.nodes.findIndex(({ peerId }) => peerId === meta.servedBy)
      await cluster.ask(leader, { op: 'execute', database: 'tenant-a', statement: { sql: 'DROP INDEX by_text' } })
      await cluster.nodes[leader]?.kill('SIGKILL')
      await cluster.nodes[leader]?.start()
      await eventually('it sleeps', async () => (await open('tenant-a')).hibernate())
      await expectGroups('behind [2_done]: tenant-b', 'different []: tenant-a')
    })
  })
