/// <reference lib="es2024.promise" />
import { copyFileSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import type { CallerRequest } from '@dbcluster/coordinator'
import type { ForwardRequest, JobList, Principal } from '@dbcluster/protocol'
import { startReplica } from '@dbcluster/query/test-rqlited'
import { createWorld, recordOf, type WorldInit } from '@dbcluster/query/test-world'
import { afterEach, describe, expect, test } from '@jest/globals'

const cleanups: (() => unknown)[] = []
afterEach(async () => {
  for (const cleanUp of cleanups.splice(0).reverse()) await cleanUp()
})

/** A node without copy processes, whose creations wait for `vote`. */
const startNode = (init: WorldInit = {}, parts: object = {}) => {
  const home = mkdtempSync(join(tmpdir(), 'dbcluster-sign-ups-'))
  const folders = ['jobs', 'seeds', 'transfers'].map((name) => [`${name}Directory`, join(home, name)])
  const world = createWorld({ optional: { ...Object.fromEntries(folders), copies: {}, ...parts }, ...init })
  const vote = Promise.withResolvers<void>()
  const proposals: (CallerRequest<'seed' | 'ensure'> & { readonly content?: Buffer })[] = []
  const { coordinator } = world.components
  const { ask } = coordinator
  Object.assign(coordinator, {
    ask: async (request: CallerRequest) => {
      if (request.kind !== 'seed' && request.kind !== 'ensure') return ask(request)
      const { seed, signUp } = request as Partial<CallerRequest<'seed'>>
      proposals.push({ ...request, ...(seed && { content: readFileSync(join(home, 'seeds', `${seed}.sqlite`)) }) })
      await vote.promise
      const plain = recordOf(request.name)
      const record = { ...plain, decree: { ...plain.decree, ...(signUp && { signUp }) } }
      world.records.set(record.name, record)
      return { record, created: true }
    },
  })
  cleanups.push(
    () => rmSync(home, { recursive: true }),
    () => world.service.close(),
    vote.resolve,
  )
  const proposed = async (count: number): Promise<void> => {
    while (proposals.length < count) await pause(1)
  }
  return { ...world, home, vote, proposals, proposed }
}

test('a sign-up stores no job, is audited once, and its repeat may have another wake', async () => {
  const { result, vote, proposals, home, audited } = startNode()
  vote.resolve()
  expect(await result({ op: 'create', database: 'acme', owner: 'a', wake: false })).toMatchObject({ created: true })
  expect(await result({ op: 'create', database: 'acme', owner: 'a' })).toMatchObject({ created: false })
  expect(proposals).toMatchObject([{ wake: false, isChecked: true }])
  expect(audited).toMatchObject([{ action: 'createDatabase', outcome: 'done' }])
  expect(await result({ op: 'jobs' })).toMatchObject({ jobs: [{ kind: 'create', state: 'done' }] })
  expect(readdirSync(home, { recursive: true })).toEqual(['seeds'])
})

test('without an owner, only the same call repeats a sign-up', async () => {
  const { result, ask, vote, proposed } = startNode()
  const signUp = { op: 'create', database: 'acme' } as const
  const call = { ...signUp, call: 'a'.repeat(32) }
  const first = result(call)
  await proposed(1)
  const concurrent = ask(signUp)
  vote.resolve()
  expect([await first, await result(call)]).toMatchObject([{ created: true }, { created: true }])
  for (const other of [await concurrent, await ask(signUp)])
    expect(other).toMatchObject({ error: { code: 'CONFLICT' } })
})

test('only a sign-up brings an erased name back, and a request creates a deleted one', async () => {
  const deleted = (name: string) => ({ ...recordOf(name), deleted: true })
  const erased = { ...deleted('app_acme'), erasure: { generation: 1, pending: [] } }
  const { result, ask, vote, proposals } = startNode({ records: [erased, deleted('app_other')] })
  vote.resolve()
  const database = 'acme'
  const late = [
    await ask({ op: 'open', database }),
    await ask({ op: 'query', database, statement: { sql: 'SELECT 1' } }),
  ]
  const error = { code: 'DATABASE_NOT_FOUND', hint: expect.stringContaining('erased') }
  expect([late, proposals]).toMatchObject([[{ error }, { error }], []])
  expect(await result({ op: 'create', database })).toMatchObject({ created: true })
  expect(await result({ op: 'open', database: 'other' })).toMatchObject({ created: true })
})

test('the node of the template learns that the new database is to sleep', async () => {
  const { result } = startNode({
    records: [recordOf('app_template', ['other'])],
    answer: (_, message) => ({ ok: true, result: (message as ForwardRequest).request.operation, meta: {} }),
  })
  const forwarded = await result<{ wake?: boolean }>({ op: 'create', database: 'acme', from: 'template', wake: false })
  expect(forwarded.wake).toBe(false)
})

test('an awake template takes one snapshot for all sign-ups between two writes', async () => {
  const { replica, stop } = await startReplica()
  cleanups.push(stop)
  let snapshots = 0
  const takeImage = async (_: string, { to }: { readonly to: string }) => {
    snapshots += 1
    await replica.client.snapshot()
    copyFileSync(replica.file, to)
    return { index: 9 }
  }
  const init = { records: [recordOf('app_template')], replicas: { app_template: replica } }
  const { result, vote, proposals } = startNode(init, { logs: { takeImage }, copies: createWorld().components.copies })
  vote.resolve()
  for (const table of ['plans', 'prices']) {
    await result({ op: 'execute', database: 'template', statement: { sql: `CREATE TABLE ${table} (a)` } })
    for (const at of [1, 2, 3]) await result({ op: 'create', database: `${table}${at}`, from: 'template' })
    expect(proposals.splice(0).map(({ content }) => content?.includes(table))).toEqual([true, true, true])
  }
  expect(snapshots).toBe(2)
})

describe.each(['create', 'open'] as const)('a burst of %s', (op) => {
  const startBurst = async (count: number) => {
    const node = startNode()
    const asked = Array.from({ length: count }, (_, at) => node.ask({ op, database: `customer${at}` }))
    await node.proposed(32)
    return { ...node, asked }
  }

  test('waits for its turn, and a request that ends meanwhile creates nothing', async () => {
    const { ask, asked, vote, proposals } = await startBurst(150)
    expect(await ask({ op, database: 'late' }, { timeoutMs: 20 })).toMatchObject({ error: { code: 'TIMEOUT' } })
    expect(proposals).toHaveLength(32)
    vote.resolve()
    expect(await Promise.all(asked)).toMatchObject(Array(150).fill({ result: { created: true } }))
    expect(proposals).toHaveLength(150)
  })

  test('does not hold up the stop of the node', async () => {
    const { service, asked } = await startBurst(33)
    void service.drain()
    expect(await asked.at(-1)).toMatchObject({ error: { code: 'SHUTTING_DOWN' } })
  })
})

test('forwarded sign-ups wait within the share of their credential, and leave slots for an admin and another app', async () => {
  const { ask, result, vote, proposed } = startNode()
  const namesOf = (prefix: number) => Array.from({ length: 20 }, (_, at) => `c${prefix}-${at}`)
  const callers: [Partial<Principal>, number][] = [
    [{ scope: 'write', databases: namesOf(0) }, 16],
    [{ scope: 'write' }, 32],
    [{ scope: 'admin' }, 34],
    [{ app: 'other' }, 54],
  ]
  const asked: Promise<unknown>[] = []
  for (const [at, [principal, running]] of callers.entries()) {
    asked.push(...namesOf(at).map((database) => ask({ op: 'create', database }, { hops: 1, principal })))
    await proposed(running)
    expect((await result<JobList>({ op: 'jobs' }, { hops: 1, principal: { operator: true } })).jobs).toHaveLength(
      running,
    )
  }
  vote.resolve()
  expect(await Promise.all(asked)).toMatchObject(Array(80).fill({ ok: true }))
})
