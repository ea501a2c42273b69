/** What an earlier release stores, and what today's nodes must find of it. */
import { execFileSync } from 'node:child_process'
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { eventually, type HttpAnswer, type HttpHelper, type TestNode } from '@dbcluster/testkit'
import { expect } from '@jest/globals'
import { keyOf, type StoredNetwork } from '../support/stored-network.js'
import { FEATURES } from './stored-features.js'
import { HISTORIES } from './stored-history.js'
import { LIVES } from './stored-lives.js'
import { SLEEPERS } from './stored-sleepers.js'

/** Each format of a data directory, and the release that writes it. Imports came with format 2, the history with 3, packs with 4, creation by files with 5, and checksums with 6. */
export const FORMATS = [
  { format: 1, commit: '01cdc4c' },
  { format: 2, commit: 'f5d3292' },
  { format: 3, commit: 'ef6d3d2d' },
  { format: 4, commit: '7a77591d' },
  { format: 5, commit: 'bc3295a3' },
  { format: 6, commit: '715a42cc' },
] as const

/** The fixture with an encrypted store. It has only histories. */
export const ENCRYPTED = { format: 4, commit: '7a77591d', variant: '-encrypted' } as const

/** The fixture of three nodes whose replicas were copied in their sleep. It has no store. */
export const COPIED = { format: 5, commit: 'bc3295a3', variant: '-copied', nodes: 3 } as const

const SCHEMA = 'CREATE TABLE t (id INTEGER PRIMARY KEY AUTOINCREMENT, value, at TEXT DEFAULT CURRENT_TIMESTAMP)'
/** Arguments, and how SQLite quotes each. */
const VALUES: readonly (readonly [argument: unknown, quoted: string])[] = [
  [{ $int: '9223372036854775807' }, '9223372036854775807'],
  [{ $int: '-9223372036854775808' }, '-9223372036854775808'],
  [0.1, '0.1'],
  [{ $blob: 'AP8A' }, "X'00FF00'"],
  [{ $blob: '' }, "X''"],
  ["x'00'", "'x''00'''"],
  ['Grüße 🌍', "'Grüße 🌍'"],
  ['', "''"],
  [null, 'NULL'],
]

const SETTINGS = { protected: true, labels: { plan: 'pro' } }

const [READER, REVOKED] = [keyOf('reader'), keyOf('revoked')]

const ok = async (answering: Promise<HttpAnswer>): Promise<unknown> => {
  const { status, text, body } = await answering
  if (status !== 200) throw new Error(`${status} ${text}`)
  return body
}

/** Leaves a database asleep, one awake, one deleted, one created again and one imported, and two API keys. */
export const writeData = async (http: HttpHelper, format: number): Promise<void> => {
  const remove = (database: string) => ok(http.request(`/v1/database/${database}`, { method: 'DELETE' }))
  for (const database of ['deleted', 'asleep']) {
    await ok(http.post('exec', { database, sql: 'CREATE TABLE before_deletion (a)' }))
    await remove(database)
  }
  for (const database of ['asleep', 'awake']) {
    await ok(http.post('exec', { database, sql: SCHEMA }))
    const queries = VALUES.map(([value]) => ({ sql: 'INSERT INTO t (value) VALUES (?)', args: [value] }))
    await ok(http.post('transaction', { database, queries }))
  }
  if (format >= 3) await ok(http.post('settings', { database: 'asleep', ...SETTINGS }))
  await ok(http.post('hibernate', { database: 'asleep' }))
  if (format >= 2) {
    const text = [SCHEMA, ...VALUES.map(([, quoted]) => `INSERT INTO t (value) VALUES (${quoted})`), ''].join(';\n')
    const headers = { 'content-type': 'application/octet-stream' }
    await ok(http.request('/v1/database/import?database=imported', { method: 'POST', headers, text }))
  }
  for (const { hash } of [READER, REVOKED]) {
    await ok(http.request('/v1/keys', { method: 'POST', json: { hash, scope: 'read', databases: ['awake'] } }))
  }
  await ok(http.request(`/v1/keys/${REVOKED.id}`, { method: 'DELETE' }))
}

/** All that {@link writeData} wrote is there, and each database takes a write. */
export const expectData = async (http: HttpHelper, format: number): Promise<void> => {
  const databases = ['asleep', 'awake', ...(format >= 2 ? ['imported'] : [])]
  const others = [
    ...(format >= 3 ? HISTORIES : []),
    ...(format >= 4 ? [FEATURES] : []),
    ...(format >= 5 ? SLEEPERS : []),
    ...(format >= 6 ? LIVES : []),
  ]
  expect(await ok(http.get('list'))).toEqual({ databases: [...databases, ...others].sort() })
  if (format >= 3) expect(await ok(http.get('settings?database=asleep'))).toMatchObject(SETTINGS)
  expect((await http.get('status?database=deleted')).status).toBe(404)
  const query = (database: string, sql: string) => ok(http.post('query', { database, sql }))
  const expectDatabase = async (database: string): Promise<void> => {
    // A replica that was killed may still be starting.
    const read = () => query(database, 'SELECT quote(value) FROM t WHERE at IS NOT NULL ORDER BY id')
    expect(await eventually(`${database} answers`, read)).toMatchObject({ rows: VALUES.map(([, quoted]) => [quoted]) })
    expect(await ok(http.get(`schema?database=${database}`))).toMatchObject({ tables: [{ name: 't', sql: SCHEMA }] })
    const written = await ok(http.post('exec', { database, sql: "INSERT INTO t (value) VALUES ('new')" }))
    expect(written).toMatchObject({ rows_affected: 1, last_insert_id: VALUES.length + 1 })
    expect(await query(database, 'SELECT count(at) FROM t')).toMatchObject({ rows: [[VALUES.length + 1]] })
    expect(await query(database, 'PRAGMA integrity_check')).toMatchObject({ rows: [['ok']] })
  }
  await Promise.all(databases.map(expectDatabase))
  const statusOf = async ({ key }: typeof READER, database: string): Promise<number> =>
    (await http.request('/v1/database/query', { method: 'POST', json: { database, sql: 'SELECT 1' }, key })).status
  expect([await statusOf(READER, 'awake'), await statusOf(READER, 'asleep'), await statusOf(REVOKED, 'awake')]).toEqual(
    [200, 403, 401],
  )
}

const fixtureOf = (format: number, suffix: string): string =>
  fileURLToPath(new URL(`../fixtures/format-${format}${suffix}.tar.gz`, import.meta.url))

/** Keys, what a node derives from them at each start, and logs, which name the machine. */
const LEFT_OUT = ['keys', 'security', '*.log.*', 'rqlited.log', 'audit.log', 'rqlited-hash.json', 'LOG', 'LOG.old']

/** A node remembers the path and the identity of its store in this file. */
const KNOWN_STORE = 'backup-store.json'

const replaceIn = (file: string, text: string, by: string): void =>
  writeFileSync(file, readFileSync(file, 'utf8').replaceAll(text, by))

/** The first node's file has no number. */
const suffixOf = (variant: string, { index }: TestNode): string => (index === 0 ? variant : `${variant}-${index}`)

/** Keeps the data directories of the nodes, and their store, as the fixture of its format. Needs GNU tar. */
export const saveFixture = (
  { nodes, store }: Pick<StoredNetwork, 'nodes' | 'store'>,
  format: number,
  variant = '',
): void => {
  const options = ['--owner=0', '--group=0', '--numeric-owner', ...LEFT_OUT.map((name) => `--exclude=${name}`)]
  const pack = (directory: string, suffix: string) =>
    execFileSync('tar', [...options, '-czf', fixtureOf(format, suffix), '-C', directory, '.'])
  for (const node of nodes) {
    const { dataDir } = node
    // The record of a process has its arguments, with paths of this machine.
    for (const name of readdirSync(dataDir, { recursive: true, encoding: 'utf8' })) {
      if (name.endsWith('process.json')) replaceIn(join(dataDir, name), dataDir, 'data')
    }
    nameStore(node, store, 'STORE')
    pack(dataDir, suffixOf(variant, node))
    nameStore(node, 'STORE', store)
  }
  if (readdirSync(store).length > 0) pack(store, `${variant}-store`)
}

/** Unpacks the fixture of a format. */
export const loadFixture = ({ nodes, store }: StoredNetwork, format: number, variant = ''): void => {
  for (const node of nodes) {
    execFileSync('tar', ['-xzf', fixtureOf(format, suffixOf(variant, node)), '-C', node.dataDir])
    nameStore(node, 'STORE', store)
  }
  const packed = fixtureOf(format, `${variant}-store`)
  if (existsSync(packed)) execFileSync('tar', ['-xzf', packed, '-C', store])
}

const nameStore = ({ dataDir }: TestNode, before: string, after: string): void => {
  if (existsSync(join(dataDir, KNOWN_STORE))) replaceIn(join(dataDir, KNOWN_STORE), before, after)
}
