import type { EmbeddedClient } from '../embedded-client.js'
import type { Address } from './connection.js'
import { libsqlConnection } from './libsql-connection.js'
import { bindStatement, isFailure, type Result, type Statement, showStatement, visible } from './statement.js'

const DEFINITION = /^(?:CREATE|ALTER|DROP)/
/** Errors of the file or of a sync. Any other error is that of the statement, or a limit of the client, which even ends at a text that is not UTF-8. */
const RUINED = /malformed database|disk image|sync failed|WalConflict/i
const OBJECTS = "SELECT type, name FROM sqlite_schema WHERE name <> 'kept' ORDER BY name"

type Ask = (sql: string) => Promise<Result | undefined>

/**
 * Sends statements through an embedded replica of an empty database. After each definition and at the end, the client's own SQLite
 * must load the local file, find it sound, and read what the nodes read.
 * @returns the first fault, with the definitions before it
 */
export const playEmbedded = async (
  statements: readonly Statement[],
  client: EmbeddedClient,
  address: Address,
): Promise<string | undefined> => {
  const nodes = libsqlConnection(address)
  const ask: Ask = async (sql) => {
    const outcome = (await nodes.alone({ sql }))[0]?.outcome
    return isFailure(outcome) ? undefined : outcome
  }
  const definitions: string[] = []
  try {
    await client.sync()
    for (const statement of statements) {
      const isDefinition = DEFINITION.test(statement.sql)
      if (isDefinition) definitions.push(showStatement(statement))
      const { sql, args } = bindStatement({ ...statement, spelling: '?' })
      await client.call('execute', { sql, args }).catch(async (error: Error) => {
        if (RUINED.test(error.message)) throw error
        // The client refuses newer syntax, which other clients can send.
        if (isDefinition) await nodes.alone(statement)
      })
      if (isDefinition || statement === statements.at(-1)) await judge(client, ask)
    }
    return undefined
  } catch (error) {
    return [visible(String(error)).slice(0, 1_500), ...definitions].join('\n  ')
  }
}

const judge = async (client: EmbeddedClient, ask: Ask): Promise<void> => {
  await client.sync()
  // A CHECK keeps its text, and the client never enforces it. Its SQLite may judge a row differently.
  const findings = (await client.execute('SELECT * FROM pragma_integrity_check')).flat().map(String)
  if (!findings.every((one) => /^(?:ok$|CHECK constraint failed)/.test(one))) throw new Error(findings.join())
  const objects = (await ask(OBJECTS))?.rows ?? []
  compare(OBJECTS, await client.execute(OBJECTS), objects)
  for (const [type, name] of objects) {
    const columns = `SELECT name FROM pragma_table_xinfo('${name}')`
    const names = type === 'table' || type === 'view' ? (await ask(columns))?.rows : undefined
    if (names === undefined) continue
    // A view is a query of the client, which can lack one of its functions, and takes no text in double quotes.
    const local = await client.execute(columns).catch((error: Error) => {
      if (type === 'view' && /no such function|no such column: no(?:w| column)/.test(error.message)) return names
      throw error
    })
    compare(columns, local, names)
    if (type === 'view') continue
    const cells = names.map(([one]) => `typeof("${one}"), iif(typeof("${one}") = 'real', "${one}", hex("${one}"))`)
    const all = `SELECT ${cells.join(', ')} FROM ${name}`
    const rows = (await ask(all))?.rows
    if (rows !== undefined) compare(all, await client.execute(all), rows)
  }
}

type Rows = readonly (readonly unknown[])[]

const compare = (sql: string, local: Rows, expected: Rows): void => {
  const [got, wanted] = [local, expected].map((rows) => rows.map(String).sort()) as [string[], string[]]
  const at = [...got, ''].findIndex((row, index) => row !== (wanted[index] ?? ''))
  if (at >= 0) throw new Error(`the local file has ${got[at]}, and the nodes have ${wanted[at]}: ${sql}`)
}
