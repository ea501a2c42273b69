import { createHmac, randomBytes } from 'node:crypto'
import { createApiKey, createAuthenticator } from '@dbcluster/auth'
import { actorOf, MetadataTable } from '@dbcluster/metadata'
import { type KeyInfo, LEVEL, LIMITS, type Principal, type TokenInfo } from '@dbcluster/protocol'
import { recordOf } from '@dbcluster/query/test-world'
import type { RequestContext } from '@dbcluster/replica'
import { expect, test } from '@jest/globals'
import { ownPastOf } from '../src/backups/own-past.js'
import { type AdminComponents, checkedOwnPastOf, createToken, keysNaming, manageKeys } from '../src/index.js'
import type { KeyOperation } from '../src/keys/keys.js'

const ADMIN: Principal = { app: 'shop', scope: 'admin', subject: 'test' }
const SECRET = randomBytes(32)
const JWT_KEY = 'a secret of at least thirty-two bytes'
const refusal = (reason: string) => ({ code: 'UNAUTHENTICATED', details: { reason } })

/** The keys of one node, on a real table and a real authenticator. */
const nodeOf = (peerId = 'a', networkId = 'one') => {
  const table = new MetadataTable({ actor: actorOf(peerId, '1') })
  const clock = { nowMs: 1_800_000_000_000 }
  const nowMs = (): number => clock.nowMs
  const [key, record] = [(id: string) => table.key(id), (name: string) => table.database(name)]
  const lookups = { findKey: key, findDatabase: record, networkId: () => networkId }
  const authenticator = createAuthenticator({
    ...lookups,
    tokenSecrets: [SECRET],
    jwt: [{ algorithm: 'HS256', key: JWT_KEY }],
    nowMs,
  })
  const coordinator = {
    key,
    record,
    level: LEVEL,
    keys: () => table.keys(),
    database: (name: string) => (record(name)?.deleted ? undefined : record(name)),
    roster: { networkId, members: [{ peerId, incarnation: '1' }] },
    ask: async ({ id, grant }: { id: string; grant?: never }) => {
      void (grant === undefined ? table.putRevocation(id) : table.putGrant(id, grant))
      return { key: key(id) }
    },
  }
  const node = {
    coordinator,
    network: { peerId },
    authenticator,
    nowMs,
    time: { reachedMs: nowMs },
  } as unknown as AdminComponents
  const manage = async (operation: KeyOperation) =>
    (await manageKeys(node, ADMIN, operation)) as { key: KeyInfo; keys: KeyInfo[] }
  const create = async (over: object = {}, made = createApiKey({ app: 'shop', scope: 'write' })) => {
    const { key: info } = await manage({ op: 'createKey', hash: made.record.hash, scope: 'write', ...over })
    return { ...info, made, key: made.key.replace(made.record.id, info.id) }
  }
  const begin = (generation: number, origin?: number, ids: object = {}): void => {
    const decree = { ...recordOf('shop_acme').decree, generation, ...(origin && { origin }), ...ids }
    table.putDecree({ name: 'shop_acme', decree, established: true })
  }
  const token = async (credential: string, over: object = {}): Promise<TokenInfo> => {
    const context = { principal: await authenticator.authenticate(credential), request: { credential } }
    return createToken(node, context as RequestContext, { op: 'createToken', database: 'acme', ...over })
  }
  const end = () => table.putTombstone('shop_acme', clock.nowMs)
  return { table, clock, node, manage, create, begin, end, token, accept: authenticator.authenticate }
}

test('a key and a token survive a replacement of their database, and end with its deletion', async () => {
  const { begin, end, create, token, accept, manage } = nodeOf()
  await expect(create({ endsWith: 'acme' })).rejects.toMatchObject({ code: 'DATABASE_NOT_FOUND' })
  begin(1)
  const [bound, old] = [await create({ endsWith: 'acme', name: 'Acme' }), await create({ databases: ['acme'] })]
  const credentials = [bound.key, (await token(bound.key)).token, (await token(old.key)).token]
  begin(2, 1)
  for (const one of credentials) expect(await accept(one)).toMatchObject({ databases: ['acme'], mayCreate: false })
  end()
  for (const one of credentials) await expect(accept(one)).rejects.toMatchObject(refusal('database_deleted'))
  begin(3)
  for (const one of credentials) await expect(accept(one)).rejects.toMatchObject(refusal('database_deleted'))
  expect(await accept(old.key)).toMatchObject({ databases: ['acme'], mayCreate: true })
  await create()
  const { keys } = await manage({ op: 'listKeys', opening: 'acme' })
  expect(keys).toHaveLength(2)
  expect(keys.find(({ id }) => id === bound.id)).toMatchObject({ name: 'Acme', database: 'acme', revoked: true })
})

test.each([
  ['as it began', undefined, { clusterId: 'b'.repeat(32) }],
  ['after a replacement', 1, { originId: 'b'.repeat(32) }],
])('a key and a token do not open a life that got their number after a set-back, %s', async (_, origin, ids) => {
  const [abandoned, present] = [nodeOf(), nodeOf()]
  abandoned.begin(1, undefined, { clusterId: 'a'.repeat(32) })
  const [bound, wide] = [await abandoned.create({ endsWith: 'acme' }), await abandoned.create()]
  const credentials = [bound.key, (await abandoned.token(wide.key)).token]
  abandoned.begin(2, 1, { originId: 'a'.repeat(32) })
  present.begin(origin ? 2 : 1, origin, ids)
  present.table.merge(abandoned.table.keys())
  for (const one of credentials) {
    expect(await abandoned.accept(one)).toMatchObject({ databases: ['acme'] })
    await expect(present.accept(one)).rejects.toMatchObject(refusal('database_deleted'))
  }
})

test('a JWT opens the life that had its name when it was issued, or else the next one, and no other past', async () => {
  const { begin, end, accept, clock, node, table } = nodeOf()
  const issue = (over: object = {}): string => {
    clock.nowMs += 1_000
    const iat = clock.nowMs / 1_000
    const claims = { app: 'shop', scope: 'admin', databases: ['acme'], iat, exp: iat + 60, ...over }
    const input = [{ alg: 'HS256' }, claims]
      .map((part) => Buffer.from(JSON.stringify(part)).toString('base64url'))
      .join('.')
    return `${input}.${createHmac('sha256', JWT_KEY).update(input).digest('base64url')}`
  }
  const pastOf = async (jwt: string) => {
    const isOwn = ownPastOf(node, await accept(jwt), 'acme')
    return [1, 2, 3, 4].filter((generation) => isOwn({ generation }))
  }
  const both = { databases: ['acme', 'other'] }
  const [early, timeless, wide] = [issue(), issue({ iat: undefined }), issue(both)]
  begin(1)
  begin(2, 1)
  const first = [early, timeless, issue(), issue({ iat: clock.nowMs })]
  for (const jwt of first) expect(await pastOf(jwt)).toEqual([1, 2])
  end()
  const second = [issue(), issue(both)]
  for (const jwt of second) expect(await pastOf(jwt)).toEqual([3, 4])
  begin(3)
  for (const jwt of first) await expect(accept(jwt)).rejects.toMatchObject(refusal('database_deleted'))
  expect(await accept(wide)).toMatchObject({ databases: ['other'] })
  for (const jwt of second) expect((await pastOf(jwt))[0]).toBe(3)
  expect(await pastOf(issue({ databases: undefined, iat: undefined }))).toEqual([1, 2, 3, 4])

  // A restore of another life's data ends this life without a deletion.
  const decree = { ...recordOf('shop_acme').decree, generation: 4 }
  table.putDecree({ name: 'shop_acme', decree, established: true, atMs: clock.nowMs })
  await expect(accept(second[0])).rejects.toMatchObject(refusal('database_deleted'))

  // A rebuilt network learns the end of the earlier life from the backup.
  const ofLost = (iat: number): string => issue({ databases: ['lost'], iat })
  const earlierEndMs = clock.nowMs - 5_000
  table.putDecree({ name: 'shop_lost', decree: { ...recordOf('shop_lost').decree, earlierEndMs }, established: true })
  await expect(accept(ofLost(earlierEndMs / 1_000 - 1))).rejects.toMatchObject(refusal('database_deleted'))
  expect(await accept(ofLost(earlierEndMs / 1_000 + 1))).toMatchObject({ databases: ['lost'] })
})

test('a node that knows only an earlier database of the name lets no key of the later one in', async () => {
  const [ahead, behind] = [nodeOf('a'), nodeOf('b')]
  behind.begin(1)
  ahead.begin(2)
  const { key } = await ahead.create({ endsWith: 'acme' })
  behind.table.merge(ahead.table.keys())
  await expect(behind.accept(key)).rejects.toMatchObject({ code: 'DATABASE_UNAVAILABLE' })
})

test('a key reads no past that was deleted before it was made, and none that its node does not know', async () => {
  const { begin, end, create, accept, node } = nodeOf()
  const generationsOf = async ({ key }: { key: string }, database = 'acme') => {
    const isOwn = ownPastOf(node, await accept(key), database)
    return [1, 2, 3, 4].filter((generation) => isOwn({ generation }))
  }
  begin(1)
  const first = await create({ databases: ['acme'] })
  end()
  const between = await create({ databases: ['acme', 'constructor'] })
  begin(3, 2)
  expect(await generationsOf(first)).toEqual([1, 2, 3, 4])
  expect(await generationsOf(between)).toEqual([2, 3, 4])
  expect(await generationsOf(between, 'constructor')).toEqual([1, 2, 3, 4])
  expect(await generationsOf(await create({ endsWith: 'acme' }))).toEqual([2, 3])
  expect(keysNaming(node, 'shop', 'acme').filter(({ outlasts }) => outlasts)).toHaveLength(2)
})

test("after a set-back, a key reads no past while its generation's backups may be another owner's", async () => {
  const { node, begin, create, accept } = nodeOf()
  begin(1, undefined, { clusterId: 'b'.repeat(32) })
  const context = { principal: await accept((await create({ endsWith: 'acme' })).key), deadline: {} } as RequestContext
  const backupOf = (owner: string, takenAtMs: number, recovery: number) => ({
    ...{ generation: 1, takenAtMs, note: { position: { recovery } } },
    record: { cluster_id: owner.repeat(32) },
  })
  const [alice, bob] = [backupOf('a', 1, 0), backupOf('b', 2, 1_000)]
  let isMarked = false
  const catalog = () => ({
    list: async () => [bob, alice],
    lastOwn: async (some: readonly object[]) => some.at(-1),
    setBackMarks: { isOrphan: (_: unknown, recovery: number) => isMarked && recovery === 0 },
  })
  const check = (given: RequestContext) => checkedOwnPastOf({ ...node, backups: { catalog } as never }, given, 'acme')
  await expect(check(context)).rejects.toMatchObject({ code: 'DATABASE_UNAVAILABLE' })
  expect([alice, bob].filter(await check({ ...context, principal: ADMIN }))).toEqual([alice, bob])
  isMarked = true
  expect([alice, bob].filter(await check(context))).toEqual([bob])
})

test('a token ends with its key, at its time, and at the border of its network', async () => {
  const { begin, create, token, accept, manage, clock, table } = nodeOf()
  begin(1)
  const [revoked, expiring] = [await create(), await create({ expiresAtMs: clock.nowMs + 60_000 })]
  const [ofRevoked, ofExpiring] = [await token(revoked.key), await token(expiring.key)]
  expect(Date.parse(ofRevoked.expires_at) - clock.nowMs).toBe(LIMITS.tokenLifeDefaultMs)
  expect(Date.parse(ofExpiring.expires_at) - clock.nowMs).toBe(60_000)
  const other = nodeOf('a', 'two')
  other.table.merge(table.records())
  await expect(other.accept(ofRevoked.token)).rejects.toMatchObject(refusal('signature'))
  const [header, claims = '', signature] = ofRevoked.token.split('.')
  const raised = Buffer.from(Buffer.from(claims, 'base64url').toString().replace('read', 'write')).toString('base64url')
  await expect(accept(`${header}.${raised}.${signature}`)).rejects.toMatchObject(refusal('signature'))
  const short = await token(revoked.key, { lifeMs: 1_000 })
  clock.nowMs += 1_000
  await expect(accept(short.token)).rejects.toMatchObject(refusal('expired'))
  await manage({ op: 'revokeKey', id: revoked.id })
  await expect(accept(ofRevoked.token)).rejects.toMatchObject(refusal('revoked'))
})

test('a token allows no more than its maker', async () => {
  const { begin, create, token } = nodeOf()
  begin(1)
  const { key } = await create({ scope: 'read' })
  await expect(token(key, { scope: 'write' })).rejects.toMatchObject({ code: 'FORBIDDEN' })
  await expect(token((await token(key)).token)).rejects.toMatchObject({ code: 'FORBIDDEN' })
  await expect(token(key, { lifeMs: LIMITS.tokenLifeMs + 1 })).rejects.toMatchObject({ code: 'INVALID_VALUE' })
  await expect(token(key, { database: 'missing' })).rejects.toMatchObject({ code: 'DATABASE_NOT_FOUND' })
})

test('keys that come and go take bounded room, and no late message brings one back', async () => {
  const { create, manage, accept, table, clock } = nodeOf()
  const late = []
  const keys = []
  for (let count = 0; count < LIMITS.endedKeysKept + 50; count += 1) {
    clock.nowMs += 1
    const made = await create({ name: `key ${count}` })
    late.push(table.key(made.id.slice(0, 11)) ?? [])
    keys.push(made)
    await manage({ op: 'revokeKey', id: made.id })
  }
  const last = await create({ name: 'last' })
  expect((await create({ name: 'last' }, last.made)).id).toBe(last.id)
  table.merge(late.flat())
  expect(table.keys()).toHaveLength(LIMITS.endedKeysKept)
  for (const { key } of keys) await expect(accept(key)).rejects.toMatchObject({ code: 'UNAUTHENTICATED' })
  await expect(manage({ op: 'revokeKey', id: last.id.slice(0, 11) })).rejects.toMatchObject({ code: 'KEY_NOT_FOUND' })
  expect(await accept(last.key)).toMatchObject({ subject: `key:${last.id}` })
  const other = nodeOf('b')
  other.table.merge(table.keys())
  await other.manage({ op: 'revokeKey', id: last.id })
  // Only the node that made a record gives it away.
  expect((await other.create({ name: 'elsewhere' })).id).toHaveLength(11)
})

test('a revoked key frees its place among the keys of an app', async () => {
  const { create, manage, table } = nodeOf()
  const { id } = await create()
  const { grant } = table.key(id) ?? {}
  for (let count = 1; count < LIMITS.keysPerApp && grant; count += 1)
    table.putGrant(`k${count}`, { ...grant, hash: `${count}` })
  await expect(create()).rejects.toMatchObject({ code: 'QUOTA_EXCEEDED' })
  await manage({ op: 'revokeKey', id })
  expect(await create()).toMatchObject({ revoked: false })
})

test('a narrow token carries its tables, under a header that cannot be exchanged', async () => {
  const { begin, create, token, accept } = nodeOf()
  begin(1)
  const { key } = await create()
  const [wide, narrow] = [await token(key), await token(key, { rowsOnly: false, tables: ['b', 'A', 'B'] })]
  expect(await accept(wide.token)).not.toHaveProperty('narrow')
  expect(await accept(narrow.token)).toHaveProperty('narrow', { tables: ['a', 'b'] })
  expect(await accept((await token(key, { rowsOnly: true })).token)).toHaveProperty('narrow', {})
  const exchanged = narrow.token.replace(/^[^.]+/, wide.token.split('.')[0] ?? '')
  await expect(accept(exchanged)).rejects.toMatchObject(refusal('signature'))
  for (const tables of [['SQLITE_schema'], Array.from({ length: 100 }, (_, at) => `${at}`.padEnd(99, 'x'))])
    await expect(token(key, { tables })).rejects.toMatchObject({ code: 'INVALID_VALUE' })
})
