import { mkdir, readdir, readFile, rm } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { type Holder, KeyedLimit, replaceDurably, syncPath } from '@dbcluster/base'
import { type AuditEntry, type JobInfo, type Logger, toDbClusterError } from '@dbcluster/protocol'
import { isObsoleteJobFile } from './upgrader.js'
import type { Intent } from './work.js'

/** The stored state of a job. New fields are safe to add, because a reader ignores unknown fields. */
export interface JobRecord {
  readonly info: JobInfo
  /** The job's entry for the audit log. The runner adds the outcome when the job ends. */
  readonly audit: Omit<AuditEntry, 'outcome' | 'code'>
  readonly intent?: Intent
  /** The group within the app (one database, or the admins) whose limit of concurrent jobs applies to this job. */
  readonly part?: Holder['part']
}

/** Returns the key that identifies a job on its node. The key includes the app, because two apps may choose the same job id. */
export const keyOf = ({ app, job }: Pick<JobInfo, 'app' | 'job'>): string => `${app}-${job}`

/**
 * Whether a job has a stored record and a directory. A sign-up needs neither: its caller never learns the id of the job,
 * and a retry finds the outcome in the record of the database.
 */
export const hasFiles = ({ info }: JobRecord): boolean => info.kind !== 'create'

/** Stores one JSON file for each job. Disk errors are only logged, because a full disk must not stop an export or a purge. */
export class JobStore {
  readonly #directory: string
  readonly #logger: Logger
  readonly #writes = new KeyedLimit(1)

  constructor(directory: string, logger: Logger) {
    this.#directory = directory
    this.#logger = logger
  }

  /** Loads the records from before the node's restart, oldest first. Deletes unreadable files. */
  async load(): Promise<readonly JobRecord[]> {
    const records: JobRecord[] = []
    for (const name of await readdir(this.#directory).catch(() => [])) {
      const file = join(this.#directory, name)
      const record = await readRecord(file)
      const isValid = record !== undefined && file === this.#fileOf(record)
      if (isValid) records.push(record)
      if (!isValid || isObsoleteJobFile(record.info)) await this.#change(file, () => rm(file))
    }
    return records.sort((a, b) => Date.parse(a.info.started_at) - Date.parse(b.info.started_at))
  }

  async save(record: JobRecord): Promise<void> {
    if (!hasFiles(record)) return
    const file = this.#fileOf(record)
    await this.#change(file, async () => {
      const created = await mkdir(this.#directory, { recursive: true, mode: 0o700 })
      if (created !== undefined) await syncPath(dirname(created))
      await replaceDurably(file, JSON.stringify(record))
    })
  }

  async delete(record: JobRecord): Promise<void> {
    if (!hasFiles(record)) return
    const file = this.#fileOf(record)
    await this.#change(file, () => rm(file, { force: true }))
  }

  #fileOf({ info }: JobRecord): string {
    return join(this.#directory, `${keyOf(info)}.json`)
  }

  #change(file: string, change: () => Promise<void>): Promise<void> {
    return this.#writes.run(file, change).catch((error: unknown) => {
      this.#logger.warn('The record of a job was not updated', { file, error: toDbClusterError(error).message })
    })
  }
}

const readRecord = async (file: string): Promise<JobRecord | undefined> => {
  try {
    const record = JSON.parse(await readFile(file, 'utf8')) as JobRecord
    return typeof record.info.status.transfer === 'string' ? record : undefined
  } catch {
    return undefined
  }
}
