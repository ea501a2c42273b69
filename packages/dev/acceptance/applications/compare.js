/** Runs an application on a local libSQL file and on dbcluster, and compares them. The test copies this file into each application. */
import assert from 'node:assert/strict'
import { createClient } from '@libsql/client'

const { DATABASE_URL, DATABASE_TOKEN: authToken } = process.env
const UUID = /[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}/g
const ULID = /(?<![\dA-Z])0[\dA-HJKMNP-TV-Z]{25}(?![\dA-Z])/g
const TIME = /(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d:\d\d)(?:\.\d+)?|\b1\d{9}(?:\d{3})?\b/g
/** Times within this distance from now come from the clock. The applications' own dates are older. */
const CLOCK_RANGE_MS = 400 * 24 * 3_600_000

/** @returns the settings of `createClient` for another database of the cluster */
export const remote = (suffix) => ({ url: `${DATABASE_URL.slice(0, -1)}-${suffix}/`, authToken })

/** @returns the settings of `createClient` for an embedded replica of another database of the cluster */
export const embedded = (suffix) => ({ url: `file:${suffix}.db`, syncUrl: remote(suffix).url, authToken })

/**
 * Fails unless the application sees the same values everywhere, and leaves the same schema and rows.
 * @param flow gets the settings of `createClient`, and `see(label, value)`, which records a value
 * @param replica whether the flow also runs through an embedded replica
 * @param random matches the names of the fields and columns that have random values. UUIDs, ULIDs and times need no entry
 */
export const compare = async (flow, { replica = false, random } = {}) => {
  const run = async (config) => {
    const seen = []
    await flow(config, (label, value) => void seen.push([label, comparable(value, random)]))
    return seen
  }
  const file = { url: 'file:local.db' }
  const results = await run(file)
  const content = await contentOf(file, random)
  assert.notDeepEqual(content.schema, [], 'the application has made no table')

  const server = { url: DATABASE_URL, authToken }
  assert.deepEqual(await run(server), results)
  assert.deepEqual(await contentOf(server, random), content)
  console.log(`ok: ${results.length} results and ${content.schema.length} definitions equal those of a local file`)
  if (!replica) return

  assert.deepEqual(await run(embedded('replica')), results)
  assert.deepEqual(await contentOf(remote('replica'), random), content)
  assert.deepEqual(await contentOf(embedded('replica'), random), content)
  console.log('ok: the same through an embedded replica')
}

/** Fails unless dbcluster refuses to rebuild a parent table, names the way that works, and changes nothing. */
export const refusesRebuild = async ({ url, syncUrl, authToken }, rebuild) => {
  const server = { url: syncUrl ?? url, authToken }
  const before = await contentOf(server)
  await assert.rejects(rebuild, /send PRAGMA foreign_keys=OFF and BEGIN in one script/)
  assert.deepEqual(await contentOf(server), before)
}

/** @returns the definitions of a database, and the sorted rows of each table */
export const contentOf = async (config, random) => {
  const db = createClient(config)
  if (config.syncUrl !== undefined) await db.sync()
  const { rows } = await db.execute(
    "SELECT type, name, sql FROM sqlite_schema WHERE name NOT GLOB 'sqlite_*' ORDER BY name",
  )
  const tables = {}
  // The inner tables of a full-text index have the random values in a binary form.
  for (const { name } of rows.filter(({ type, name }) => type === 'table' && !/_(data|idx|docsize)$/.test(name))) {
    const table = await db.execute(`SELECT * FROM "${name}"`)
    tables[name] = table.rows.map((row) => JSON.stringify(comparable({ ...row }, random))).sort()
  }
  db.close()
  // The native client prints many statements again, with its own case and white space.
  return { schema: rows.map(({ name, sql }) => [name, sql.replace(/\s/g, '').toLowerCase()]), tables }
}

/** @returns a plain copy, in which the values of the clock and random values keep only their form */
const comparable = (value, random) => {
  const text = JSON.stringify(value ?? null, (name, field) => {
    if (field !== null && random?.test(name)) return `random ${typeof field}`
    if (field instanceof ArrayBuffer) return Buffer.from(field).toString('hex')
    return typeof field === 'bigint' ? `${field}n` : field
  })
  return JSON.parse(text.replace(UUID, 'uuid').replace(ULID, 'ulid').replace(TIME, withoutClock))
}

const withoutClock = (text, day, time) => {
  const timeMs = day === undefined ? Number(text.padEnd(13, '0')) : Date.parse(`${day}T${time}Z`)
  return Math.abs(timeMs - Date.now()) < CLOCK_RANGE_MS ? text.replace(/\d/g, '1') : text
}
