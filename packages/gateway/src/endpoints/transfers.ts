import { checkDatabaseName, JOB_ID_PATTERN, LIMITS, type Moment, TRANSFER_PHASES } from '@dbcluster/protocol'
import { Type } from '@sinclair/typebox'
import { defineEndpoint, type Endpoint } from './endpoint.js'
import { DatabaseField, LIST_FIELDS, listRequest, NextCursorField, nullable, oneOf, readTime } from './fields.js'

const Backup = Type.Object({
  taken_at: Type.String({ description: 'RFC 3339' }),
  stored_bytes: Type.Integer({ description: 'what it takes in the store, compressed' }),
  generation: Type.Integer({ description: 'rises when the database is deleted or replaced' }),
  position: Type.Optional(
    Type.Object(
      { recovery: Type.Integer(), index: Type.Integer(), estimated: Type.Optional(Type.Literal(true)) },
      { description: 'orders the backups of a generation: the number of recoveries, then the index in the Raft log' },
    ),
  ),
  image: Type.Optional(Type.Literal(true, { description: 'the history can be replayed on it' })),
  empty: Type.Optional(Type.Literal(true, { description: 'the generation had never had a table' })),
  damaged: Type.Optional(Type.Literal(true, { description: 'its record is damaged, or that of another backup' })),
  quarantine: Type.Optional(
    Type.Object(
      { peer_id: Type.String(), rank: Type.Integer() },
      {
        description:
          'the node that still has it since the database was deleted or replaced; absent: it is in the store',
      },
    ),
  ),
})

/** The fields in which a completed import reports. Each is absent if it is empty. */
export const ImportReportFields = {
  left_out: Type.Optional(
    Type.Array(Type.String(), { description: 'internal tables that the import left out; absent if there are none' }),
  ),
  orphans: Type.Optional(
    Type.Array(Type.Object({ table: Type.String(), parent: Type.String(), rows: Type.Integer() }), {
      description: 'imported rows whose foreign key names a row that does not exist',
    }),
  ),
  notes: Type.Optional(
    Type.Array(Type.String(), {
      description: 'what the import has guessed about a text file, and values that may surprise',
    }),
  ),
}

/** The fields that say how an import reads a text file. */
export const ImportSettingsFields = {
  format: Type.Optional(oneOf(['sql', 'csv'], { description: 'of a text file; default: found from its content' })),
  encoding: Type.Optional(
    Type.String({ maxLength: 64, description: 'such as utf-8, utf-16le, windows-1252 or shift_jis' }),
  ),
  table: Type.Optional(
    Type.String({
      minLength: 1,
      maxLength: 1_024,
      description: 'csv: the name of the table; default: that of the database',
    }),
  ),
  separator: Type.Optional(Type.String({ maxLength: 64, description: 'csv: one character, or tab' })),
  skip: Type.Optional(Type.Integer({ minimum: 0, description: 'csv: how many lines stand above the header' })),
  decimal: Type.Optional(oneOf(['.', ','], { description: 'csv: the character before the fraction of a number' })),
}

/** The gaps of a history. */
export const GapsField = Type.Array(Type.Object({ from: Type.String(), to: nullable('string') }), {
  description: 'times that cannot be restored; to is null while no image has followed',
})

/** The fields that choose a past state. */
export const MOMENT_FIELDS = {
  at: Type.Optional(Type.String({ description: 'RFC 3339; what the database held at this time', maxLength: 40 })),
  before: Type.Optional(
    Type.String({ description: 'in place of at: the state just before the write at this position', maxLength: 64 }),
  ),
}

/** Converts {@link MOMENT_FIELDS} to the fields of an operation. @throws DbClusterError `INVALID_VALUE` */
export const momentOf = ({
  at,
  before,
}: {
  readonly at?: string | undefined
  readonly before?: string | undefined
}): Moment => ({
  ...(at !== undefined && { atMs: readTime('at', at) }),
  ...(before !== undefined && { before }),
})

/** The id that a caller gives to a job. */
export const JobField = Type.Optional(
  Type.String({ pattern: JOB_ID_PATTERN, description: '32 random hex digits; the same id gives the same job' }),
)

/** What each request that begins a job may have. */
export const JOB_FIELDS = {
  job: JobField,
  repeated: Type.Optional(Type.Boolean({ description: 'an earlier request with this id may have begun the job' })),
}

/** The status of a transfer. */
export const TransferOutput = Type.Object({
  transfer: Type.String({ description: 'its id' }),
  job: Type.Optional(Type.String({ description: 'the id of its job' })),
  phase: oneOf(TRANSFER_PHASES),
  bytes: nullable('integer', {
    description: 'size of the file, or how much of it is done; null while that is not known',
  }),
  progress: Type.Optional(
    Type.Number({ description: 'how much of the phase is done, from 0 to 1, where that is known' }),
  ),
  tables: Type.Optional(Type.Integer({ description: 'of an import or a restore that is done' })),
  rows: Type.Optional(Type.Integer()),
  ...ImportReportFields,
  backup: Type.Optional(Backup),
  reached: Type.Optional(
    Type.Object(
      { position: Type.Optional(Type.String()), time: Type.String() },
      { description: 'the state that a restore or a branch holds' },
    ),
  ),
  purged: Type.Optional(Type.Object({ backups: Type.Integer(), segments: Type.Integer() })),
  erased: Type.Optional(
    Type.Object({
      keys: Type.Array(Type.String(), { description: 'ids of the keys that have lost the name' }),
      copies: Type.Array(Type.Object({ database: Type.String(), deleted: Type.Boolean() }), {
        description: 'branches and restored copies, which still have rows; the first 1,000',
      }),
      other_networks: Type.Array(Type.String(), { description: 'these have backups of the name in the store' }),
      pending_nodes: Type.Array(Type.Object({ peer_id: Type.String(), name: Type.String() }), {
        description: 'these erase it when they are back',
      }),
    }),
  ),
  replayed: Type.Optional(Type.Integer({ description: 'entries of the history that a check has replayed' })),
  gaps: Type.Optional(GapsField),
  is_new: Type.Optional(Type.Boolean({ description: 'false when the last backup held the very same already' })),
  checked: Type.Optional(Type.Integer({ description: 'backups that were read' })),
  damaged: Type.Optional(Type.Array(Type.Object({ taken_at: Type.String(), reason: Type.String() }))),
  failures: Type.Optional(
    Type.Array(Type.Object({ peer_id: Type.String(), node: Type.String(), reason: Type.String() }), {
      description: 'nodes with a replica that cannot back the database up',
    }),
  ),
})

/** A response that is a file or a part of a file. */
export const BytesOutput = Type.Unsafe<Uint8Array>({ type: 'string', format: 'binary' })

/** The description of the field `replace` of an import. */
export const REPLACES = 'the file takes the place of the database of this name, if there is one'

const transfer = Type.String({
  pattern: '^[A-Za-z0-9]{4,80}-[0-9a-f]{32}$',
  description: 'the id that an export or import was answered with',
})

const network = Type.Optional(
  Type.String({ description: 'id of the earlier network that made the backup', pattern: '^[0-9a-f]{32}$' }),
)

const at = Type.String({
  pattern: '^\\d{1,15}$',
  description: `the number of its first byte, a multiple of ${LIMITS.partBytes}`,
})

/** Begins an export, whose file is then read in parts. */
export const beginExport = defineEndpoint('export', {
  summary: 'Begin an export that is read in parts',
  input: {
    database: DatabaseField,
    ...JOB_FIELDS,
    format: Type.Optional(oneOf(['sqlite', 'sql', 'csv'], { default: 'sqlite' })),
    table: Type.Optional(Type.String({ minLength: 1, maxLength: 1_024, description: 'the table to write as csv' })),
    spreadsheet: Type.Optional(
      Type.Boolean({ description: 'csv in which a spreadsheet keeps each text as a text, also =1+1 and 007' }),
    ),
  },
  output: TransferOutput,
  operation: ({ format = 'sqlite', spreadsheet, ...rest }) => ({
    format,
    ...rest,
    ...(spreadsheet && { spreadsheet }),
  }),
})

/** Endpoints for backups, and for exports and imports in parts. Each request is short and can be retried. */
export const transferEndpoints: readonly Endpoint[] = [
  beginExport,
  defineEndpoint('transfer', {
    summary: 'How far a transfer is; answers when it can go on, or after a second',
    input: { transfer },
    output: TransferOutput,
  }),
  defineEndpoint('readPart', {
    summary: 'Read a part of a file that is ready: 1 MiB, or what is left',
    input: { transfer, at },
    output: BytesOutput,
    operation: ({ transfer, at }) => ({ transfer, at: Number(at) }),
    respond: ({ bytes }) => bytes,
  }),
  defineEndpoint('import', {
    summary: 'Begin an import whose file is sent in parts',
    input: {
      database: DatabaseField,
      ...JOB_FIELDS,
      replace: Type.Optional(Type.Boolean({ description: REPLACES })),
      bytes: Type.Optional(
        Type.Integer({
          minimum: 0,
          description: 'size of the file: one that is too large is refused before it is sent',
        }),
      ),
      ...ImportSettingsFields,
    },
    output: TransferOutput,
  }),
  defineEndpoint('writePart', {
    summary: 'Send a part of the file to import: 1 MiB; the first that is shorter, or empty, is the last',
    input: { transfer, at, bytes: Type.Unsafe<Uint8Array>({}) },
    output: Type.Object({ received: Type.Literal(true) }),
    operation: ({ at, ...rest }) => ({ at: Number(at), ...rest }),
  }),
  defineEndpoint('endTransfer', {
    summary: 'End a transfer and delete its file',
    input: { transfer },
    output: Type.Object({ ended: Type.Literal(true) }),
  }),
  defineEndpoint('backups', {
    summary: 'Every database of this app that exists or has a backup, with its last one',
    input: { ...LIST_FIELDS, exists: Type.Optional(Type.Boolean({ description: 'false: only deleted databases' })) },
    operation: listRequest,
    output: Type.Object({
      next_cursor: NextCursorField,
      databases: Type.Array(
        Type.Object({
          database: Type.String({ description: 'with the app before its name: myapp_users' }),
          exists: Type.Boolean({ description: 'whether there is a database of this name now' }),
          backups: Type.Integer(),
          stored_bytes: Type.Integer(),
          last: Type.Union([Backup, Type.Null()]),
        }),
      ),
    }),
  }),
  defineEndpoint('backupsOf', {
    summary: 'All backups of a database, also of one that was deleted; the oldest state first',
    input: { database: DatabaseField },
    output: Type.Object({ backups: Type.Array(Backup) }),
  }),
  defineEndpoint('backup', {
    summary: 'Begin to copy a database into the backup store',
    input: { database: DatabaseField, ...JOB_FIELDS },
    output: TransferOutput,
  }),
  defineEndpoint('previewRestore', {
    summary: 'The state that a restore would give; it changes nothing',
    input: { database: DatabaseField, at: MOMENT_FIELDS.at, network },
    output: Type.Object({
      time: Type.String({ description: 'RFC 3339; when the database held it' }),
      generation: Type.Integer(),
      has_ended: Type.Boolean({ description: 'that generation was deleted or replaced' }),
      is_present: Type.Boolean({ description: 'the database has had no write since then' }),
      notes: Type.Array(Type.String()),
    }),
    operation: ({ at, ...rest }) => ({ ...momentOf({ at }), ...rest }),
  }),
  defineEndpoint('restore', {
    summary: 'Begin to make a database from a backup',
    input: {
      database: DatabaseField,
      ...JOB_FIELDS,
      as: Type.String({ ...DatabaseField, description: 'name of the new database' }),
      ...MOMENT_FIELDS,
      replace: Type.Optional(Type.Boolean({ description: 'it takes the place of the database of this name' })),
      network,
    },
    output: TransferOutput,
    operation: ({ as, at, before, ...rest }) => ({
      as: checkDatabaseName(as),
      ...momentOf({ at, before }),
      ...rest,
    }),
  }),
  defineEndpoint('checkBackups', {
    summary: 'Begin to read all backups of a database, and to open the last one',
    input: { database: DatabaseField, ...JOB_FIELDS },
    output: TransferOutput,
  }),
]
