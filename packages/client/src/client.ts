import {
  type ActivityPeriod,
  checkDatabaseName,
  type DatabasePageRequest,
  type ListFilters,
  type ListRequest,
  selectionOf,
} from '@dbcluster/protocol/client'
import type {
  ActivityResult,
  BehindResult,
  DatabasePage,
  NodeStatus,
  OverviewResult,
  RepairProgress,
  ReplicaMap,
  WhoamiResult,
} from '../generated/operations.js'
import { type ChangeFeed, type ChangesOptions, createChangeFeed } from './across/change-feed.js'
import { type AcrossOptions, type AcrossResult, queryAcross } from './across/query-across.js'
import { CALL_OPTIONS, Caller, type CallOptions, callOptionsOf } from './caller.js'
import { checkOptions, type OptionNames } from './check-options.js'
import { Database } from './database.js'
import { createDeletion, type DatabaseDeletion } from './deletion.js'
import { type ClientBackups, createBackups } from './jobs/backups.js'
import { type ClientJobs, createJobs } from './jobs/jobs.js'
import type { FileSource } from './jobs/parts-of.js'
import { reportTo } from './jobs/run-job.js'
import { type ImportResult, SEND_IMPORT_OPTIONS, type SendImportOptions, sendImport } from './jobs/send-import.js'
import { type ClientKeys, type ClientTokens, createKeys, createTokens } from './keys.js'
import { createList, type DatabaseList, LIST_OPTIONS } from './lists.js'
import { fieldsFrom, type OptionsOf, optionNames } from './options.js'
import type { Row } from './results.js'
import { type ClientScrub, createScrub } from './scrub.js'
import { type CreatedDatabase, type CreateOptions, signUp } from './sign-up.js'
import { toCamelCase } from './spelling.js'
import type { SqlFragment } from './sql.js'
import type { Transport } from './transport.js'

/** Settings of an import. */
export interface ImportOptions extends SendImportOptions, Pick<CallOptions, 'requestId'>, OptionsOf<'import'> {}

/** Settings of {@link Client.database}. */
export interface OpenOptions extends CallOptions {
  /** False: nothing is sent now. A missing database is then created by its first statement without `peek`. @default true */
  readonly open?: boolean
}

const IMPORT_OPTIONS: OptionNames<ImportOptions> = optionNames('import', { ...SEND_IMPORT_OPTIONS, requestId: '' })
const OPEN_OPTIONS: OptionNames<OpenOptions> = { ...CALL_OPTIONS, open: 'create' }

/** The app's handle on its databases. */
export interface Client extends AsyncDisposable {
  /** Connects now instead of at the first call. @throws DbClusterError `NODE_UNREACHABLE` */
  connect(): Promise<void>
  /** A database by the app's name for it; created when it is missing. @throws DbClusterError `INVALID_NAME` */
  database(name: string, options?: OpenOptions): Promise<Database>
  /** This app's databases. Its lists have their names. */
  readonly databases: DatabaseList<string> & {
    /**
     * Makes a database with the rows of a template, and with labels and settings: whole or not at all. A second call with the same
     * arguments gives the same database. Pass `owner` if customers choose the name.
     * @throws DbClusterError `CONFLICT` when the name belongs to another database, `DATABASE_NOT_FOUND` for the template
     */
    create(name: string, options?: CreateOptions): Promise<CreatedDatabase>
    /** One page of this app's databases, with health, size and usage. It wakes none of them. */
    page(request?: DatabasePageRequest, options?: CallOptions): Promise<DatabasePage>
    /** Which databases lack a migration of their template, or have another schema. It wakes none of them. */
    behind(options?: OptionsOf<'behind'> & CallOptions): Promise<BehindResult>
    /**
     * Runs one read in each selected database, and gives the results in the order of the names. A database that fails has an `error`,
     * and the others go on. It wakes none and creates none.
     * @throws DbClusterError `INVALID_VALUE` for a filter; `SQL_NOT_A_READ` and other errors that no database would be without
     */
    query<T = Row>(
      filters: ListFilters,
      statement: string | SqlFragment,
      options?: AcrossOptions,
    ): AsyncIterable<AcrossResult<T>>
    /**
     * The selected databases that were created, changed, replaced or deleted since their positions. It wakes none, and the nodes store nothing.
     * @throws DbClusterError `INVALID_VALUE` for a filter or a position
     */
    changes<T = Row>(filters: ListFilters, options?: ChangesOptions): ChangeFeed<T>
    /**
     * Makes a database from a SQLite file, SQL text or CSV, in any form: a `Blob`, a stream, bytes. All of it arrives, or nothing.
     * @throws DbClusterError `CONFLICT` when there is a database of this name with tables and `replace` is not set, `FILE_INVALID`, `IMPORT_REFUSED`, `DISK_FULL`
     */
    import(name: string, source: FileSource, options?: ImportOptions): Promise<ImportResult>
  } & DatabaseDeletion
  readonly backups: ClientBackups
  readonly jobs: ClientJobs
  readonly keys: ClientKeys
  readonly tokens: ClientTokens
  readonly scrub: ClientScrub
  readonly network: {
    /** The nodes and the progress of repairs, as seen by the node that answers. */
    status(options?: CallOptions): Promise<{ readonly nodes: readonly NodeStatus[]; readonly repairs?: RepairProgress }>
    /** Whether this app's databases are well: counts, problems and recent events. */
    overview(options?: CallOptions): Promise<OverviewResult>
    /** Where the replicas of this app's databases are: of all, or of a page of them. */
    map(options?: ListRequest & CallOptions): Promise<ReplicaMap>
    /** Requests, errors, latency and wakes of this app over time. @throws DbClusterError `FORBIDDEN` for a credential that lists databases */
    activity(period: ActivityPeriod, options?: CallOptions): Promise<ActivityResult>
  }
  /** What the credential may do. */
  whoami(options?: CallOptions): Promise<WhoamiResult>
  /** Ends calls in progress with `CANCELLED`. Idempotent. */
  close(): Promise<void>
}

/** A client over any transport. `createClient` is the usual way to one. */
export const createClientOver = (transport: Transport, credential?: string): Client => {
  const caller = new Caller(transport, credential)
  return {
    connect: () => transport.connect(),
    database: async (name, options = {}) => {
      checkOptions('database', options, OPEN_OPTIONS)
      const { open = true } = options
      const database = checkDatabaseName(name)
      if (open) await caller.call<'open'>({ op: 'open', database }, callOptionsOf(options))
      return new Database(database, caller)
    },
    databases: {
      ...createList<string>(caller, 'list'),
      query: (filters, statement, options) => queryAcross({ caller, filters, statement }, options),
      changes: (filters, options) => createChangeFeed(caller, filters, options),
      create: (name, options) => signUp(caller, name, options),
      page: (request, options) => caller.sendAsIs({ ...request, op: 'databases' }, options),
      // A query string cannot have an empty list, and without the list all would be selected.
      behind: (options) =>
        caller.send({ op: 'behind' }, options?.match?.length === 0 ? { ...options, exclude: ['*'] } : options),
      import: async (name, source, options = {}) => {
        checkOptions('import', options, IMPORT_OPTIONS)
        const { requestId, bytes, job, onProgress, signal } = options
        const imported = await sendImport(
          caller.steps(requestId),
          { op: 'import', database: checkDatabaseName(name), replace: false, ...fieldsFrom('import', options) },
          { source, bytes, job, onProgress: reportTo(onProgress), signal },
        )
        return toCamelCase(imported)
      },
      ...createDeletion(caller),
    },
    backups: createBackups(caller),
    jobs: createJobs(caller),
    keys: createKeys(caller),
    tokens: createTokens(caller),
    scrub: createScrub(caller),
    network: {
      status: (options) => caller.send({ op: 'networkStatus' }, options),
      overview: (options) => caller.send({ op: 'overview' }, options),
      map: async (options = {}) => caller.send({ op: 'replicaMap', ...selectionOf(options) }, options, LIST_OPTIONS),
      activity: (period, options) => caller.send({ op: 'activity', period }, options),
    },
    whoami: (options) => caller.send({ op: 'whoami' }, options),
    close: () => transport.close(),
    [Symbol.asyncDispose ?? Symbol.for('Symbol.asyncDispose')]: () => transport.close(),
  } as Client
}
