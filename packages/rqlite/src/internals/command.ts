/** Reads the commands in rqlite's Raft log (`command/proto/command.proto`). Versions 8 to 10 number these fields alike. */
import { gunzipSync } from 'node:zlib'
import { DbClusterError, normalizeInteger, type SqlArgs, type SqlValue } from '@dbcluster/protocol'
import { allBytesIn, bytesIn, encodeField, fieldsOf, numberIn, type ProtobufField } from './protobuf.js'
import { TAKE_WRITE_LOCK } from './write-lock.js'

const COMMAND = { type: 1, subCommand: 2, compressed: 3 } as const
const TYPE = { query: 1, execute: 2, noop: 3, executeQuery: 6 } as const
/** `ExecuteRequest` and `ExecuteQueryRequest` both begin with a `Request`. */
const SUB_COMMAND = { request: 1 } as const
const REQUEST = { transaction: 1, statements: 2 } as const
const STATEMENT = { sql: 1, parameters: 2 } as const
const PARAMETER = { integer: 1, real: 2, boolean: 3, blob: 4, text: 5, name: 6 } as const

/** Larger than any request that a node sends. */
const UNCOMPRESSED_BYTES_MAX = 256 * 1024 * 1024

/** One statement of a command. */
export interface CommandStatement {
  readonly sql: string
  /** As rqlited binds them. `RqliteClient` sends a blob as a text of hexadecimal digits, for `unhex(?)`. */
  readonly args: SqlArgs
}

/** The SQL in one entry of a Raft log. */
export interface DecodedCommand {
  readonly isTransaction: boolean
  /** As `RqliteClient.execute` got them: without the statement with which it takes the write lock. */
  readonly statements: readonly CommandStatement[]
}

/**
 * Decodes the command of a log entry, compressed or not.
 * @param options.onlyLast leaves out all statements but the last, which saves most of the time
 * @returns undefined for a command that runs no SQL on the writing connection, such as a read through Raft
 * @throws DbClusterError `INVALID_VALUE` when the bytes are no command, or expand to more than 256 MiB
 */
export const decodeCommand = (command: Uint8Array, { onlyLast = false } = {}): DecodedCommand | undefined => {
  try {
    const request = requestIn(fieldsOf(command))
    if (request === undefined) return undefined
    const isTransaction = numberIn(request, REQUEST.transaction) !== 0
    const all = allBytesIn(request, REQUEST.statements)
      .slice(onlyLast ? -1 : 0)
      .map(statementOf)
    return { isTransaction, statements: isTransaction && all[0]?.sql === TAKE_WRITE_LOCK.sql ? all.slice(1) : all }
  } catch (cause) {
    throw new DbClusterError('INVALID_VALUE', `a log entry of ${command.length} bytes holds no command of rqlite`, {
      hint: 'the entry is damaged, or an rqlited with another format wrote it: run `dbcluster doctor`',
      cause,
    })
  }
}

/** The texts of the last statements of a command; none if it runs no SQL on the writing connection. @throws Error when the bytes are no command */
export const lastStatementsOf = (command: Uint8Array, count: number): readonly string[] =>
  allBytesIn(requestIn(fieldsOf(command)) ?? [], REQUEST.statements)
    .slice(-count)
    .map((statement) => bytesIn(fieldsOf(statement), STATEMENT.sql).toString())

/** The data version that a node's write sets with its last statement; undefined for other commands. @throws Error when the bytes are no command */
export const dataVersionOf = (command: Uint8Array): number | undefined => {
  const digits = /^PRAGMA application_id=(\d+)/.exec(lastStatementsOf(command, 1)[0] ?? '')?.[1]
  return digits === undefined ? undefined : Number(digits)
}

/**
 * Whether a command may change the database. An unknown type may. So may a request with both kinds of statements: rqlited puts it into
 * the log only if one of them writes.
 * @throws Error when the bytes are no command
 */
export const mayWrite = (command: Uint8Array): boolean => {
  const type = numberIn(fieldsOf(command), COMMAND.type)
  return type !== TYPE.query && type !== TYPE.noop
}

/** The command that runs one text on the writing connection, outside of a transaction. */
export const encodeCommand = (sql: string): Uint8Array => {
  const request = encodeField(REQUEST.statements, encodeField(STATEMENT.sql, Buffer.from(sql)))
  const subCommand = encodeField(SUB_COMMAND.request, request)
  return Buffer.concat([encodeField(COMMAND.type, TYPE.execute), encodeField(COMMAND.subCommand, subCommand)])
}

const requestIn = (command: readonly ProtobufField[]): readonly ProtobufField[] | undefined => {
  const type = numberIn(command, COMMAND.type)
  if (type !== TYPE.execute && type !== TYPE.executeQuery) return undefined
  const stored = bytesIn(command, COMMAND.subCommand)
  const isCompressed = numberIn(command, COMMAND.compressed) !== 0
  const subCommand = isCompressed ? gunzipSync(stored, { maxOutputLength: UNCOMPRESSED_BYTES_MAX }) : stored
  return fieldsOf(bytesIn(fieldsOf(subCommand), SUB_COMMAND.request))
}

const statementOf = (message: Buffer): CommandStatement => {
  const fields = fieldsOf(message)
  const parameters = allBytesIn(fields, STATEMENT.parameters).map(fieldsOf)
  const named = parameters.map((one) => [bytesIn(one, PARAMETER.name).toString(), valueIn(one)] as const)
  const isByName = named.length > 0 && named.every(([name]) => name !== '')
  return {
    sql: bytesIn(fields, STATEMENT.sql).toString(),
    args: isByName ? Object.fromEntries(named) : named.map(([, value]) => value),
  }
}

const valueIn = (parameter: readonly ProtobufField[]): SqlValue => {
  const field = parameter.find(({ number }) => number !== PARAMETER.name)
  if (field === undefined) return null
  const { number, value } = field
  // The lowest bit of a `sint64` is its sign.
  if (typeof value === 'bigint')
    return number === PARAMETER.boolean ? Number(value) : normalizeInteger((value >> 1n) ^ -(value & 1n))
  if (number === PARAMETER.real) return value.readDoubleLE()
  return number === PARAMETER.text ? value.toString() : new Uint8Array(value)
}
