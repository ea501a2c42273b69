import { randomBytes } from 'node:crypto'
import { mkdirSync } from 'node:fs'
import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import type { CallerRequest } from '@dbcluster/coordinator'
import { inheritedOrigin } from '@dbcluster/metadata'
import { type DatabaseRecord, toDbClusterError } from '@dbcluster/protocol'
import { usedBytesOf } from '../../database/disk.js'
import { databaseFull } from '../../database/writes/size-limit.js'
import type { RequestContext } from '../../routing/request-context.js'
import type { CreationAction } from '../audit-trail.js'
import type { AdminNode } from '../components.js'
import type { Stage, TransferWork } from './transfer.js'

/** The file that a database begins from. */
export interface SeedFile {
  /** Its id, by which the coordinator finds it. */
  readonly seed: string
  readonly file: string
}

type Work = (work: TransferWork) => Promise<Stage>

/** The same work, with an entry in the audit log when it has ended. */
export const audited =
  ({ trail }: Pick<AdminNode, 'trail'>, context: RequestContext, action: CreationAction, make: Work): Work =>
  async (work) => {
    try {
      const done = await make(work)
      trail.creation(context, undefined, action)
      return done
    } catch (error) {
      trail.creation(context, toDbClusterError(error).code, action)
      throw error
    }
  }

/** Gives `use` the path for a seed, and deletes that file afterwards. */
export const withSeedFile = async <T>(
  { seedsDirectory }: Pick<AdminNode, 'seedsDirectory'>,
  use: (seed: SeedFile) => Promise<T>,
): Promise<T> => {
  const seed = randomBytes(16).toString('hex')
  const file = join(seedsDirectory, `${seed}.sqlite`)
  // Without a pause: the caller may send its file as soon as it knows the transfer.
  mkdirSync(seedsDirectory, { recursive: true, mode: 0o700 })
  try {
    return await use({ seed, file })
  } finally {
    await rm(file, { force: true })
  }
}

/** Runs `make`, which calls `onBegun` when the database exists. With a history, the seed becomes the first image. */
export const withFirstImage = <T>(
  { backups }: Pick<AdminNode, 'backups'>,
  seed: SeedFile & { readonly database: string },
  make: (onBegun: () => void) => Promise<T>,
): Promise<T> => backups?.withFirstImage(seed, make) ?? make(() => undefined)

/** The record whose settings a new database of this name inherits. Another import may have deleted that database already. */
export const predecessorOf = (
  { coordinator }: Pick<AdminNode, 'coordinator'>,
  name: string,
): DatabaseRecord | undefined => {
  const record = coordinator.record(name)
  return inheritedOrigin(record) === undefined ? undefined : record
}

/** @param limitBytes 0: no limit @throws DbClusterError `DATABASE_FULL` */
export const checkSeedSize = async (file: string, name: string, limitBytes: number): Promise<void> => {
  const usedBytes = limitBytes === 0 ? 0 : await usedBytesOf(file)
  if (usedBytes > limitBytes) throw databaseFull(name, limitBytes, `the ${usedBytes} bytes of this file`)
}

/**
 * The request for a seed that is complete. From now on the transfer reports how much of it the replicas have.
 * @param about.bytes the size that the caller sees
 */
export const seedRequest = async (
  { replicas }: Pick<AdminNode, 'replicas'>,
  { signal, report }: TransferWork,
  { name, seed, bytes }: { readonly name: string; readonly seed: string } & Pick<Stage, 'bytes'>,
): Promise<CallerRequest<'seed'>> => {
  signal.throwIfAborted()
  report(() => {
    const progress = replicas.seeds.progress(seed)
    return { phase: 'replicating', bytes, ...(progress === undefined ? {} : { progress }) }
  })
  return { kind: 'seed', name, seed, bytes: await replicas.seeds.bytes(seed) }
}
