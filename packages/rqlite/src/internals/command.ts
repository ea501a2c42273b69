/** Reads and writes the commands in rqlite's Raft log (`command/proto/command.proto`). Versions 8 to 10 number these fields alike. */
import { gunzipSync } from 'node:zlib'
import { BinaryReader, BinaryWriter, WireType } from '@bufbuild/protobuf/wire'
import {
  DbClusterError,
  isWhole,
  normalizeInteger,
  type SqlArgs,
  type SqlArgument,
  type SqlValue,
} from '@dbcluster/protocol'
import { TAKE_WRITE_LOCK } from './write-lock.js'

const COMMAND = { type: 1, subCommand: 2, compressed: 3 } as const
const TYPE = { query: 1, execute: 2, noop: 3, executeQuery: 6 } as const
/** `ExecuteRequest` and `ExecuteQueryRequest` both begin with a `Request`. */
const SUB_COMMAND = { request: 1, timings: 2, level: 3 } as const
const LEVEL_WEAK = 1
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
    const request = requestIn(command)
    if (request === undefined) return undefined
    const { isTransaction, statements } = request
    const all = statements.slice(onlyLast ? -1 : 0).map(statementOf)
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
  (requestIn(command)?.statements ?? []).slice(-count).map((statement) => bytesIn(statement, STATEMENT.sql).toString())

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
  const { type } = envelopeOf(command)
  return type !== TYPE.query && type !== TYPE.noop
}

/** A value as `RqliteClient` sends it: bytes become a text of hexadecimal digits. */
const writeParameter = (writer: BinaryWriter, value: SqlArgument): void => {
  if (value === null) return
  if (value instanceof Uint8Array)
    writeParameter(writer, Buffer.from(value.buffer, value.byteOffset, value.length).toString('hex'))
  else if (typeof value === 'string') writer.tag(PARAMETER.text, WireType.LengthDelimited).bytes(Buffer.from(value))
  else if (typeof value === 'bigint' || isWhole(value)) writer.tag(PARAMETER.integer, WireType.Varint).sint64(value)
  else writer.tag(PARAMETER.real, WireType.Bit64).double(typeof value === 'number' ? value : value.$real)
}

/** The command that rqlited makes of a request of `RqliteClient`, unless it compresses it. It runs on the writing connection. */
export const encodeCommand = (
  statements: readonly { readonly sql: string; readonly params?: readonly SqlArgument[] }[],
  { transaction = false, returnsRows = false } = {},
): Uint8Array => {
  const writer = new BinaryWriter()
  const begin = (field: number): BinaryWriter => writer.tag(field, WireType.LengthDelimited).fork()
  writer.tag(COMMAND.type, WireType.Varint).int32(returnsRows ? TYPE.executeQuery : TYPE.execute)
  begin(COMMAND.subCommand)
  begin(SUB_COMMAND.request)
  if (transaction) writer.tag(REQUEST.transaction, WireType.Varint).bool(true)
  for (const { sql, params = [] } of statements) {
    begin(REQUEST.statements).tag(STATEMENT.sql, WireType.LengthDelimited).bytes(Buffer.from(sql))
    for (const value of params) {
      writeParameter(begin(STATEMENT.parameters), value)
      writer.join()
    }
    writer.join()
  }
  writer.join().tag(SUB_COMMAND.timings, WireType.Varint).bool(true)
  if (returnsRows) writer.tag(SUB_COMMAND.level, WireType.Varint).int32(LEVEL_WEAK)
  return writer.join().finish()
}

const EMPTY: Buffer = Buffer.alloc(0)

/** Calls `read` for each field of a message, and skips the fields that it does not read. */
const readFields = (message: Buffer, read: (field: number, reader: BinaryReader) => void): void => {
  const reader = new BinaryReader(message)
  while (reader.pos < reader.len) {
    const [field, wireType] = reader.tag()
    const { pos } = reader
    read(field, reader)
    if (reader.pos === pos) reader.skip(wireType, field)
  }
}

/** A part of the message's Buffer. Texts are read like this too, because the library drops a byte order mark. */
const bytesOf = (reader: BinaryReader): Buffer => reader.bytes() as Buffer

const bytesIn = (message: Buffer, wanted: number): Buffer => {
  let bytes = EMPTY
  readFields(message, (field, reader) => {
    if (field === wanted) bytes = bytesOf(reader)
  })
  return bytes
}

const envelopeOf = (command: Uint8Array): { type: number; subCommand: Buffer; isCompressed: boolean } => {
  const envelope = { type: 0, subCommand: EMPTY, isCompressed: false }
  readFields(Buffer.from(command.buffer, command.byteOffset, command.length), (field, reader) => {
    if (field === COMMAND.type) envelope.type = reader.int32()
    if (field === COMMAND.subCommand) envelope.subCommand = bytesOf(reader)
    if (field === COMMAND.compressed) envelope.isCompressed = reader.bool()
  })
  return envelope
}

const requestIn = (command: Uint8Array): { isTransaction: boolean; statements: Buffer[] } | undefined => {
  const { type, subCommand, isCompressed } = envelopeOf(command)
  if (type !== TYPE.execute && type !== TYPE.executeQuery) return undefined
  const plain = isCompressed ? gunzipSync(subCommand, { maxOutputLength: UNCOMPRESSED_BYTES_MAX }) : subCommand
  const request = { isTransaction: false, statements: [] as Buffer[] }
  readFields(bytesIn(plain, SUB_COMMAND.request), (field, reader) => {
    if (field === REQUEST.transaction) request.isTransaction = reader.bool()
    if (field === REQUEST.statements) request.statements.push(bytesOf(reader))
  })
  return request
}

const statementOf = (message: Buffer): CommandStatement => {
  let sql = ''
  const named: [string, SqlValue][] = []
  readFields(message, (field, reader) => {
    if (field === STATEMENT.sql) sql = bytesOf(reader).toString()
    if (field === STATEMENT.parameters) named.push(parameterOf(bytesOf(reader)))
  })
  const isByName = named.length > 0 && named.every(([name]) => name !== '')
  return { sql, args: isByName ? Object.fromEntries(named) : named.map(([, value]) => value) }
}

const parameterOf = (message: Buffer): [name: string, value: SqlValue] => {
  const parameter: [string, SqlValue] = ['', null]
  readFields(message, (field, reader) => {
    if (field === PARAMETER.name) parameter[0] = bytesOf(reader).toString()
    if (field === PARAMETER.integer) parameter[1] = normalizeInteger(BigInt(reader.sint64()))
    if (field === PARAMETER.real) parameter[1] = reader.double()
    if (field === PARAMETER.boolean) parameter[1] = Number(reader.bool())
    if (field === PARAMETER.blob) parameter[1] = new Uint8Array(reader.bytes())
    if (field === PARAMETER.text) parameter[1] = bytesOf(reader).toString()
  })
  return parameter
}
