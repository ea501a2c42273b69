import { mkdir, rm, stat } from 'node:fs/promises'
import { authorize } from '@dbcluster/auth'
import type { LoadedCopy } from '@dbcluster/copies'
import { settingValuesOf } from '@dbcluster/metadata'
import {
  type DatabaseRecord,
  type ImportSettings,
  importSettingsOf,
  internalName,
  OPERATIONS,
  type SettingValues,
  type TransferStatus,
  toDbClusterError,
} from '@dbcluster/protocol'
import { quoteIdentifier } from '@dbcluster/sql'
import { checkFreeSpace, checkImportSize } from '../../database/disk.js'
import { checkUnprotected, checkWritable, sizeLimitOf } from '../../database/restrictions.js'
import type { RequestContext } from '../../routing/request-context.js'
import type { AdminNode } from '../components.js'
import { checkMayCreate, checkQuota } from '../create-database.js'
import { restoreSettings } from '../settings.js'
import { checkEmpty, runOwn, seedDatabase, seedIfEmpty } from './empty-target.js'
import {
  audited,
  checkSeedSize,
  predecessorOf,
  type SeedFile,
  seedRequest,
  withFirstImage,
  withSeedFile,
} from './seed-database.js'
import type { Stage, TransferWork } from './transfer.js'
import { STATUS_WAIT_MS } from './transfers.js'
import { unpackUpload } from './unpack-upload.js'

/** Writes the file that a database begins from to this path. @returns the details for the final status */
export type FetchSeed = (
  to: string,
  work: TransferWork,
) => Promise<
  Omit<Stage, 'phase'> & Pick<LoadedCopy, 'computedIndexes'> & { readonly settings?: SettingValues | undefined }
>

/** A database that is made from a file. */
export interface SeededDatabase {
  readonly op: 'import' | 'restore'
  /** As the app knows it. */
  readonly database: string
  /** Whether it may replace a database that has tables. */
  readonly replace?: boolean
  readonly fetchSeed: FetchSeed
}

/** How long the first response waits for progress. An import makes none before its file arrives. */
const FIRST_ANSWER_MS = { import: 0, restore: STATUS_WAIT_MS } as const

/**
 * Begins an import or a restore on behalf of a request, which it may outlive. The database is made in private: until the first
 * replica of its cluster has all of it, nothing has changed.
 * @throws DbClusterError `CONFLICT`, `FORBIDDEN`, `QUOTA_EXCEEDED`, `CONCURRENCY_LIMITED`
 */
export const beginDatabase = async (
  node: AdminNode,
  context: RequestContext,
  wanted: SeededDatabase,
): Promise<TransferStatus> => {
  const { op, database } = wanted
  const record = checkAccess(node, context, wanted)
  // Saves the upload. The check that counts comes when the file is ready.
  if (record !== undefined && wanted.replace !== true) await checkEmpty(node, context, { database, record })
  const begin = audited(node, context, `${op}Database`, (work) =>
    withSeedFile(node, (seed) => makeDatabase(node, context, { ...wanted, ...seed, work })),
  )
  return node.transfers.begin({ app: context.principal.app, database }, begin, FIRST_ANSWER_MS[op])
}

const makeDatabase = async (
  node: AdminNode,
  context: RequestContext,
  { work, seed, file, ...wanted }: SeededDatabase & SeedFile & { readonly work: TransferWork },
): Promise<Stage> => {
  const name = internalName(context.principal.app, wanted.database)
  const { computedIndexes = [], settings = {}, ...found } = await wanted.fetchSeed(file, work)
  const isReplaced = checkAccess(node, context, wanted) !== undefined && wanted.replace === true
  const predecessor = predecessorOf(node, name)
  // Settings that somebody has given the name win over those of a backup.
  const restored = predecessor && settingValuesOf(predecessor) ? {} : settings
  // A backup comes back as it was. Above its limit, it then takes only deletions.
  if (wanted.op === 'import' || (predecessor !== undefined && restored.max_size === undefined))
    await checkSeedSize(file, name, sizeLimitOf(node, predecessor))
  const request = await seedRequest(node, work, { name, seed, bytes: found.bytes })
  const failures = await withFirstImage(node, { database: name, seed, file }, async (onBegun) => {
    if (isReplaced) await seedDatabase(node, request, work.signal)
    else await seedIfEmpty(node, context, { database: wanted.database, request, signal: work.signal })
    onBegun()
    return [
      ...(await reindex(node, context, { database: wanted.database, indexes: computedIndexes })),
      ...(await restoreSettings(node, name, restored)),
    ]
  })
  return { phase: 'done', ...found, ...(failures.length > 0 && { notes: [...(found.notes ?? []), ...failures] }) }
}

/**
 * Lets rqlited compute indexes of a new database again. It could not change a row whose entry another SQLite has computed differently.
 * @returns a note for each index that failed. The import is complete without it
 */
const reindex = async (
  node: AdminNode,
  context: RequestContext,
  { database, indexes }: { readonly database: string; readonly indexes: readonly string[] },
): Promise<readonly string[]> => {
  const record = node.coordinator.database(internalName(context.principal.app, database))
  if (record === undefined) return []
  const notes: string[] = []
  for (const index of indexes) {
    const sql = `REINDEX main.${quoteIdentifier(index)}`
    await runOwn(node, context, { record, operation: { op: 'execute', database, statement: { sql } } }).catch(
      (error: unknown) =>
        notes.push(
          `${sql} failed: ${toDbClusterError(error).message}. Run it yourself, because rqlited's SQLite may compute other entries`,
        ),
    )
  }
  return notes
}

/**
 * Checks that the caller may make a database of this name. Replacing one needs the scope that deleting it needs.
 * @returns the database that has the name, if there is one
 * @throws DbClusterError `FORBIDDEN`, `QUOTA_EXCEEDED`, `DATABASE_PROTECTED`, `DATABASE_READ_ONLY`
 */
const checkAccess = (
  node: AdminNode,
  context: RequestContext,
  { database, replace }: SeededDatabase,
): DatabaseRecord | undefined => {
  const { app } = context.principal
  const record = node.coordinator.database(internalName(app, database))
  if (record === undefined) {
    checkMayCreate(context, database)
    checkQuota(node, app)
  } else if (replace === true) {
    authorize(context.principal, OPERATIONS.delete.scope, database)
    checkUnprotected(record)
  }
  checkWritable(record)
  return record
}

/**
 * Copies of the data that this node holds at once: first the upload and the database that is loaded from it, then that database
 * and the file and the snapshot of rqlited.
 */
const COPIES_MAX = 3

/**
 * Makes a database of a file that the caller sends next.
 * @throws DbClusterError `REQUEST_TOO_LARGE`, `DISK_FULL` before anything is sent, if the size is known
 */
export const receiveUpload = async (
  { admission, copies, coordinator, dialect, transfersDirectory }: AdminNode,
  { database, bytes = 0, ...given }: ImportSettings & { readonly database: string; readonly bytes?: number },
): Promise<FetchSeed> => {
  checkImportSize(bytes, admission.importMaxBytes)
  await mkdir(transfersDirectory, { recursive: true, mode: 0o700 })
  await checkFreeSpace(transfersDirectory, COPIES_MAX * bytes)
  return async (to, { directory, signal, report, receive }) => {
    report({ phase: 'receiving', bytes: null })
    const from = await receive(admission.importMaxBytes)
    const mayBeBackup = await unpackUpload(from, admission.importMaxBytes, signal)
    const { size } = await stat(from)
    report({ phase: 'loading', bytes: size })
    await checkFreeSpace(directory, (COPIES_MAX - 1) * size)
    const found = await copies.loadCopy(
      {
        from,
        to,
        settings: importSettingsOf(given),
        defaultTable: database,
        level: coordinator.level,
        engine: dialect.engine(),
        mayBeBackup,
      },
      { signal, onProgress: (progress) => report({ ...progress, bytes: size }) },
    )
    await rm(from)
    return { bytes: size, ...found }
  }
}
