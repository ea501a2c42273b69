import { rm, stat } from 'node:fs/promises'
import { dirname } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import {
  type AdminComponents,
  type CopyComponents,
  copySmallFile,
  copyWhole,
  type JobListComponents,
  notFound,
} from '@dbcluster/admin'
import { settingValuesOf } from '@dbcluster/metadata'
import { type DatabaseRecord, DbClusterError, formatPosition, internalName } from '@dbcluster/protocol'
import { type CopyTarget, checkFreeSpace, hasLineage, lineageOf, type RequestContext, sizeOf } from '@dbcluster/replica'
import {
  ATTEMPTS_MAX,
  atSource,
  neitherLeadsNorSleeps,
  PAUSE_MS,
  requireComplete,
  requireSound,
  requireSource,
  requireVerified,
} from '../../source-replica.js'
import { hasTables, type TargetComponents } from '../empty-target.js'
import { cleanTemplate } from './clean-template.js'
import type { Fetched, Source } from './source.js'
import { copyTemplate, leaseOnTemplate } from './template.js'

/** What a node needs to copy the present state of a database. */
export type PresentComponents = CopyComponents &
  JobListComponents &
  TargetComponents &
  Pick<AdminComponents, 'backups' | 'nowMs'>

/** An install needs `COPIES * file size` of disk space. rqlited keeps one copy as its snapshot and one as its database. */
const COPIES = 2

/** The database that is copied. */
interface Original {
  readonly database: string
  /** A template is copied very often, so under a read lease, like a `weak` read. @default false */
  readonly isTemplate?: boolean
}

/**
 * Starts a job that copies the current state of a database. The job runs on a node whose replica has every acknowledged write.
 * That is the leader's node or, if the database sleeps, any replica's node. The database is woken only if it cannot be read while asleep.
 * @param begin the function that starts the job. It is called on the chosen node
 * @throws DbClusterError `DATABASE_NOT_FOUND`, `DATABASE_UNAVAILABLE`; the error of `begin`
 */
export const fromPresent = async <T>(
  node: PresentComponents,
  context: RequestContext,
  { database, isTemplate = false }: Original,
  begin: (source: Source) => Promise<T>,
): Promise<T> => {
  const name = internalName(context.principal.app, database)
  const first = node.coordinator.database(name)
  if (first === undefined) throw notFound(database, 'list shows the databases; a branch of a deleted one needs a time')
  const here = async (): Promise<T> => {
    await (isTemplate ? requireTemplate : requireSource)(node, context, name)
    return begin(copyPresent(node, first, isTemplate))
  }
  // While asleep, the replicas may be unable to confirm that they are up to date. For example, one was killed and another is down.
  // Any read then wakes the database, so that it elects a leader to copy from.
  const wake = () => hasTables(node, context, { database, record: first }).catch(() => undefined)
  return atSource(node, context, { record: first, wake }, here)
}

/** Like `requireSource`, but a read lease is enough. */
const requireTemplate = async (node: PresentComponents, context: RequestContext, name: string): Promise<void> => {
  await requireVerified(node, context, name)
  const lease = await leaseOnTemplate(node, name)
  if (lease === undefined) return requireComplete(node, context, name)
  requireSound(node, name, lease)
  if (lease.role === 'follower') throw neitherLeadsNorSleeps(name)
}

/** Copies the local replica. The copy is the exact state at one index of the Raft log. */
const copyPresent =
  (node: PresentComponents, source: DatabaseRecord, isTemplate: boolean): Source =>
  async (to, { signal, stopping, report }) => {
    const { name } = source
    const { generation, foreignKeys } = source.decree
    const isSame = (): boolean => hasLineage(node.coordinator.database(name), lineageOf(source))
    const fetched = async (more: Pick<Fetched['report'], 'reached'> = {}): Promise<Fetched> => {
      const settings = settingValuesOf(node.coordinator.database(name) ?? source)
      if (isTemplate) await cleanTemplate(node, to, { signal, stopping })
      return { report: { bytes: (await stat(to)).size, ...more }, settings, foreignKeys, isChecked: true }
    }
    report({ phase: 'copying', bytes: await sizeOf(node.replicas.file(name)) })
    const bytesOfJobs = node.jobs.running().reduce((sum, { status }) => sum + (status.bytes ?? 0), 0)
    await checkFreeSpace(dirname(to), COPIES * bytesOfJobs)
    if (isTemplate && (await copyTemplate(node, name, to)) && isSame()) return fetched()
    for (let attempt = 1; attempt <= ATTEMPTS_MAX && isSame(); attempt += 1) {
      const index = await copyOnce(node, name, { to, signal })
      if (index !== undefined && isSame()) {
        const own = { ...lineageOf(source), index }
        const stored = node.backups?.catalog().setBackMarks.storedPosition({ database: name, generation }, own)
        const position = formatPosition({ generation, ...(stored ?? own) })
        return fetched({ reached: { position, time: new Date(node.nowMs()).toISOString() } })
      }
      await rm(to, { force: true })
      await pause(PAUSE_MS, undefined, { signal })
    }
    throw new DbClusterError(
      'DATABASE_UNAVAILABLE',
      `${name} was replaced, got another leader or lost this replica while it was copied`,
      {
        hint: 'nothing has changed: try again',
      },
    )
  }

/** Tries once to copy the replica. @returns the copy's last Raft log index; undefined if the replica is starting, is stopping or no longer leads */
const copyOnce = async (node: PresentComponents, name: string, target: CopyTarget): Promise<number | undefined> => {
  const index = await copySmallSleeper(node, name, target.to)
  if (index !== undefined) return index
  await rm(target.to, { force: true })
  return (await copyWhole(node, name, { ...target, asImage: true }))?.position?.index
}

/** Copies a small, sleeping database with an empty WAL in this process. Returns the copy's last Raft log index; undefined if nothing was copied. */
const copySmallSleeper = async (
  { coordinator, databases }: PresentComponents,
  name: string,
  to: string,
): Promise<number | undefined> => {
  if (coordinator.ownReplica(name).stopped === undefined) return undefined
  return databases
    .get(name)
    .whileAsleep('strong', async ({ file, stopped }) =>
      (await copySmallFile(file, { to, asImage: true })) ? stopped.lastIndex : undefined,
    )
}
