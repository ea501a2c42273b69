/// <reference lib="es2024.promise" />
import { cpSync, existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import type { CallerRequest } from '@dbcluster/coordinator'
import {
  type DatabaseRecord,
  DbClusterError,
  JOB_KINDS,
  type JobInfo,
  type JobKind,
  type JobList,
  LIMITS,
  type Operation,
  type StopRecord,
  type TransferStatus,
} from '@dbcluster/protocol'
import { createWorld, HERE, recordOf, type World, type WorldInit } from '@dbcluster/query/test-world'
import { afterAll, afterEach, beforeAll, describe, expect, test } from '@jest/globals'
import { JobRunner } from '../src/index.js'
import { seedOf } from '../src/install/outcome.js'
import { KINDS } from '../src/kinds.js'

const STOPPED: StopRecord = { clusterId: 'c'.repeat(32), run: 3, lastIndex: 7, lastTerm: 2, voters: [] }
/** The purge of a living database writes to it, which needs a replica that runs. */
const DELETED = { ...recordOf('app_gone'), deleted: true }
const DUMP = 'CREATE TABLE t (a); INSERT INTO t VALUES (1), (2);'
const job = 'a'.repeat(32)
const transfer = `${HERE}-${job}`
const REQUESTS: Record<JobKind, Operation> = {
  export: { op: 'export', database: 'shop', format: 'sql', job },
  import: { op: 'import', database: 'prod', replace: true, job },
  backup: { op: 'backup', database: 'shop', job },
  checkBackups: { op: 'checkBackups', database: 'shop', job },
  restore: { op: 'restore', database: 'gone', as: 'prod', replace: true, job },
  branch: { op: 'branch', database: 'shop', as: 'pr', job },
  promote: { op: 'promote', database: 'shop', as: 'prod', force: true, job },
  purgeHistory: { op: 'purgeHistory', database: 'gone', job },
  erase: { op: 'erase', database: 'shop', job },
}

const folder = mkdtempSync(join(tmpdir(), 'dbcluster-jobs-'))
const file = join(folder, 'db.sqlite')
const worlds: (World & { readonly caller: AbortController })[] = []

beforeAll(async () => {
  writeFileSync(join(folder, 'dump.sql'), DUMP)
  const { copies } = createWorld().components
  await copies.loadCopy({ from: join(folder, 'dump.sql'), to: file }, { signal: new AbortController().signal })
  // The file of a replica is in WAL mode.
  writeFileSync(file, readFileSync(file).fill(2, 18, 20))
})
afterEach(async () => {
  for (const { service, caller } of worlds.splice(0)) {
    // An interrupted export waits for a wake, which these doubles never answer.
    caller.abort()
    await service.close()
  }
})
afterAll(() => rmSync(folder, { recursive: true, force: true }))

/** A node with sleeping databases. The decisive step of each kind waits until the test ends it, or the job is cancelled. */
const startNode = (kind: JobKind, init: WorldInit = {}) => {
  const [reached, step] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()]
  step.promise.catch(() => undefined)
  const steps: unknown[] = []
  const hold = async <T>(result: T, signal?: AbortSignal): Promise<T> => {
    steps.push(result)
    reached.resolve()
    signal?.addEventListener('abort', () => step.reject(signal.reason))
    await step.promise
    return result
  }
  type Signalled = { readonly signal: AbortSignal }
  const backups = {
    backUpNow: (_: string, { signal }: Signalled) => hold({ backup: { takenAtMs: 0, storedBytes: 1 } }, signal),
    check: (_: string, { signal }: Signalled) => hold({ backups: [], damages: [] }, signal),
    purge: (_: string, { signal }: Signalled) => hold({ backups: 1, segments: 0 }, signal),
    failing: async () => [],
  }
  const home = mkdtempSync(join(folder, 'node-'))
  const [jobsDirectory = '', seedsDirectory = '', transfersDirectory = ''] = ['jobs', 'seeds', 'transfers'].map(
    (name) => join(home, name),
  )
  const copies = {
    copyDatabase: async (from: string, to: string) => cpSync(from, to),
    loadCopy: async ({ to }: { to: string }) => cpSync(file, to) ?? { tables: 1, rows: 2 },
    countCopy: async () => ({ tables: 1, rows: 2 }),
    writeOut: async ({ to }: { to: string }, { signal }: Signalled) => writeFileSync(to, await hold(DUMP, signal)),
  }
  const usesStore = ['backup', 'checkBackups', 'purgeHistory'].includes(kind)
  const gone = { name: 'app_gone', clusterId: 'c1', generation: 1, removedAtMs: 1, rank: 0, file, bytes: 8_192 }
  const world = createWorld({
    records: [recordOf('app_shop'), recordOf('app_prod'), ...(kind === 'purgeHistory' ? [DELETED] : [])],
    removed: [{ ...gone, foreignKeys: false, settings: { read_only: true } }],
    optional: { jobsDirectory, seedsDirectory, transfersDirectory, copies, ...(usesStore && { backups }) } as never,
    ...init,
  })
  const caller = new AbortController()
  worlds.push({ caller, ...world })
  const { coordinator, replicas, gates } = world.components
  const { ask } = coordinator
  Object.assign(coordinator, {
    ask: async (request: CallerRequest) => {
      if (request.kind === 'confirmSync') return { record: world.records.get(request.name) }
      if (request.kind === 'cancelSeed') step.reject(new DbClusterError('CANCELLED', 'withdrawn'))
      return ask(request.kind === 'seed' ? await hold(request) : request)
    },
    certainStop: () => STOPPED,
    ownReplica: () => ({ awakeBecause: undefined, leaderless: false, stopped: STOPPED }),
  })
  Object.assign(replicas, { file: () => file })
  for (const name of world.records.keys()) gates.close(name)

  /** Sends the request, and follows the job to its end. */
  const run = async (operation = REQUESTS[kind]): Promise<TransferStatus> => {
    let status = await world.result<TransferStatus>(operation, { signal: caller.signal })
    const { transfer } = status
    if (status.phase === 'receiving') await world.result({ op: 'writePart', transfer, at: 0, bytes: Buffer.from(DUMP) })
    while (status.phase !== 'done' && status.phase !== 'ready')
      status = await world.result({ op: 'transfer', transfer })
    return status
  }
  return {
    ...world,
    step,
    steps,
    run,
    jobsDirectory,
    /** Runs the job up to its decisive step. `ended` has its status or its error. */
    begin: async () => {
      const ended = run().catch((error: unknown) => error)
      await Promise.race([reached.promise, ended.then((early) => expect(early).toBe('still running'))])
      while (!existsSync(join(jobsDirectory, `app-${job}.json`))) await pause(1)
      return { ended }
    },
    list: async () => (await world.result<JobList>({ op: 'jobs' })).jobs,
    files: () => [seedsDirectory, transfersDirectory].filter(existsSync).flatMap((path) => readdirSync(path)),
    outcomes: () => world.audited.map(({ action, outcome, code }) => [action, outcome, code]),
  }
}

/** The next run of a node that is killed now. */
const restart = async (kind: JobKind, { jobsDirectory }: { readonly jobsDirectory: string }, init?: WorldInit) => {
  const next = startNode(kind, init)
  cpSync(jobsDirectory, next.jobsDirectory, { recursive: true })
  await next.service.loadJobs()
  await next.ask({ op: 'transfer', transfer })
  return next
}

const seeded = (name: string, more: Partial<DatabaseRecord> = {}): DatabaseRecord => {
  const record = recordOf(name)
  return { ...record, decree: { ...record.decree, generation: 2, seed: seedOf({ app: 'app', job }) }, ...more }
}

describe('an erasure', () => {
  /** A node whose vote on the deletion waits. */
  const startErasing = () => {
    const node = startNode('erase')
    const { coordinator } = node.components
    const asked = Promise.withResolvers<void>()
    const ask = async ({ kind }: CallerRequest) => {
      if (kind !== 'delete') return {}
      asked.resolve()
      return node.step.promise
    }
    Object.assign(coordinator, { ask, roster: { members: [{ peerId: HERE }] } })
    return { ...node, asked: asked.promise }
  }

  test('that fails or is interrupted does not claim that it has changed nothing', async () => {
    const node = startErasing()
    const ended = node.run().catch((error: unknown) => error)
    await node.asked
    const next = await restart('erase', node)
    await expect(next.run()).rejects.toMatchObject({ code: 'OUTCOME_UNKNOWN', hint: 'erase it again' })
    node.step.reject(new DbClusterError('TIMEOUT', 'no majority voted'))
    expect(await ended).toMatchObject({ code: 'OUTCOME_UNKNOWN', details: { job, cause: 'TIMEOUT' } })
  })

  test('does not begin without a majority of the nodes', async () => {
    const node = startErasing()
    Object.assign(node.components.coordinator, { roster: { members: [{ peerId: HERE }, { peerId: 'away' }] } })
    await expect(node.run()).rejects.toMatchObject({ code: 'INSUFFICIENT_NODES' })
    expect(await node.list()).toEqual([])
  })
})

test.each<[JobKind, string, string]>([
  ['backup', 'EMFILE', 'OVERLOADED'],
  ['export', 'ENOSPC', 'DISK_FULL'],
  ['backup', 'EINVAL', 'INTERNAL'],
])('a job of the kind %s that meets %s fails with %s, and names no path', async (kind, systemCode, code) => {
  const node = startNode(kind)
  node.step.reject(Object.assign(new Error(`${systemCode}: open '${file}'`), { code: systemCode }))
  await expect(node.run()).rejects.toMatchObject({ code, message: expect.not.stringContaining(file) })
})

// An erasure cannot be cancelled, and its failures leave the outcome unknown.
describe.each(JOB_KINDS.filter((kind) => kind !== 'erase'))('a job of the kind %s', (kind) => {
  const { audit } = KINDS[kind]
  /** The decisive step of a purge deletes its backups one by one. */
  const failure = (code: string): string => (kind === 'purgeHistory' ? 'OUTCOME_UNKNOWN' : code)

  test('runs once, however often it is requested, also after a restart', async () => {
    const node = startNode(kind)
    const { ended } = await node.begin()
    expect(await node.result(REQUESTS[kind])).toMatchObject({ transfer, job })
    expect([await node.list(), node.audited]).toMatchObject([[{ kind, state: 'running', ended_at: null }], []])
    node.step.resolve()
    expect(await ended).toEqual(await node.run())
    await node.result({ op: 'endTransfer', transfer })
    expect([node.steps.length, node.files(), node.outcomes()]).toEqual([1, [], [[audit, 'done', undefined]]])
    const next = await restart(kind, node)
    const repeated = await next.run().catch((error: unknown) => error)
    expect(repeated).toMatchObject(kind === 'export' ? { code: 'TRANSFER_NOT_FOUND' } : { transfer, phase: 'done' })
    const refusals = kind === 'export' ? [[audit, 'failed', 'TRANSFER_NOT_FOUND']] : []
    expect([await next.list(), next.steps, next.outcomes()]).toEqual([await node.list(), [], refusals])
  })

  test('that has failed holds nothing, stays failed, and is audited once', async () => {
    const node = startNode(kind)
    node.step.reject(new DbClusterError('DISK_FULL', 'the disk is full'))
    const error = { code: failure('DISK_FULL'), details: { job } }
    await expect(node.run()).rejects.toMatchObject(error)
    await expect(node.run()).rejects.toMatchObject(error)
    expect(await node.list()).toMatchObject([{ state: 'failed', error }])
    expect([node.steps.length, node.files(), node.outcomes()]).toEqual([
      1,
      [],
      [[audit, 'failed', failure('DISK_FULL')]],
    ])
    for (let count = 0; count <= KINDS[kind].slots.perApp; count += 1) {
      const another = { ...REQUESTS[kind], job: String(count).padStart(32, '0') }
      await expect(node.run(another as Operation)).rejects.toMatchObject({ code: failure('DISK_FULL') })
    }
  })

  test('can be cancelled', async () => {
    const node = startNode(kind)
    await node.begin()
    await node.result({ op: 'endTransfer', transfer })
    await expect(node.run()).rejects.toMatchObject({ code: failure('CANCELLED') })
    expect([node.files(), node.outcomes()]).toEqual([[], [[audit, 'failed', failure('CANCELLED')]]])
  })

  test('has failed after a restart that interrupted it', async () => {
    const node = startNode(kind)
    await node.begin()
    const next = await restart(kind, node)
    await expect(next.run()).rejects.toMatchObject({ code: failure('SHUTTING_DOWN'), details: { job } })
    expect([next.steps, next.outcomes()]).toEqual([[], [[audit, 'failed', failure('SHUTTING_DOWN')]]])
  })
})

describe('an install', () => {
  test.each(['import', 'restore', 'branch', 'promote'] as const)(
    'by %s is done after a restart, if the network has chosen its seed',
    async (kind) => {
      const node = startNode(kind)
      await node.begin()
      await node.service.close()
      expect(node.audited).toEqual([])
      const next = await restart(kind, node, { records: [seeded(kind === 'branch' ? 'app_pr' : 'app_prod')] })
      expect(await next.run()).toMatchObject({ phase: 'done', bytes: expect.any(Number) })
      expect(next.outcomes()).toEqual([[KINDS[kind].audit, 'done', undefined]])
    },
  )

  test.each([
    ['done', seeded('app_prod')],
    ['failed', seeded('app_prod.next', { established: false, deleted: true })],
  ])('waits for an open vote after a restart, and is then %s', async (state, decided) => {
    const node = startNode('promote')
    await node.begin()
    const records = [recordOf('app_prod'), seeded('app_prod.next', { established: false })]
    const next = await restart('promote', node, { records })
    expect(await next.list()).toMatchObject([{ state: 'running' }])
    next.records.set(decided.name, decided)
    await next.run().catch(() => undefined)
    expect(await next.list()).toMatchObject([{ state }])
  })

  test('is recognised by any node when its own is gone', async () => {
    const node = startNode('restore', { records: [seeded('app_prod')] })
    expect(await node.run()).toMatchObject({ phase: 'done' })
    expect(await node.result({ op: 'transfer', transfer: `nodeGone-${job}` })).toMatchObject({ phase: 'done' })
    expect(node.steps).toEqual([])
  })

  test('names the generation that it saw, and puts foreign keys and settings into the decree', async () => {
    const node = startNode('restore')
    node.step.resolve()
    await node.run()
    await node.run({ op: 'restore', database: 'gone', as: 'gone' })
    expect(node.steps).toMatchObject([{ replacesUpTo: 1 }, { foreignKeys: false, settings: { read_only: true } }])
  })

  test('holds its place in the quota while it runs', async () => {
    const node = startNode('import', { records: [], admission: { databasesPerApp: 1 } })
    const begun = await Promise.all(['a', 'b', 'c', 'd'].map((database) => node.ask({ op: 'import', database })))
    expect(begun.flatMap((one) => (one.ok ? [] : one.error.code))).toEqual(Array(3).fill('QUOTA_EXCEEDED'))
    await expect(node.result({ op: 'open', database: 'e' })).rejects.toMatchObject({ code: 'QUOTA_EXCEEDED' })
  })
})

describe('with a job on another node', () => {
  const status = { transfer: `nodeB-${job}`, job, phase: 'loading', bytes: null } as const
  const started_at = new Date(0).toISOString()
  const theirs: JobInfo = {
    job,
    kind: 'import',
    app: 'app',
    database: 'prod',
    state: 'running',
    started_at,
    ended_at: null,
    status,
  }
  const startBeside = (init: WorldInit = {}) => {
    const answer = () => ({ ok: true, result: { jobs: [theirs], unreachable: [] }, meta: {} })
    const node = startNode('import', { records: [recordOf('app_shop', [HERE, 'nodeB'])], answer, ...init })
    const members = [HERE, 'nodeB', 'nodeDown'].map((peerId) => ({ peerId }))
    Object.assign(node.components.coordinator, { roster: { members } })
    return node
  }

  test('a retry gets that job, and other work cannot have its id', async () => {
    const { result } = startBeside()
    expect(await result(REQUESTS.import)).toEqual(status)
    await expect(result(REQUESTS.branch)).rejects.toMatchObject({ code: 'CONFLICT' })
    expect(await result({ op: 'jobs' })).toEqual({ jobs: [theirs], unreachable: ['nodeDown'] })
  })

  test('the older one gets the last place of the quota', async () => {
    const { run } = startBeside({ admission: { databasesPerApp: 2 } })
    await expect(run({ op: 'import', database: 'other' })).rejects.toMatchObject({ code: 'QUOTA_EXCEEDED' })
  })
})

describe('a repeated id', () => {
  test.each([
    ['DISK_FULL', false, [HERE, 'nodeSilent']],
    ['DISK_FULL', true, [HERE]],
    ['OUTCOME_UNKNOWN', true, [HERE, 'nodeSilent']],
  ])('fails with %s if its mark is %s and the members are %j', async (code, repeated, members) => {
    const { components, step, run, list } = startNode('restore')
    Object.assign(components.coordinator, { roster: { members: members.map((peerId) => ({ peerId })) } })
    step.reject(new DbClusterError('DISK_FULL', 'the disk is full'))
    await expect(run({ ...REQUESTS.restore, repeated } as Operation)).rejects.toMatchObject({ code })
    expect(await list()).toMatchObject([{ error: { code } }])
    const refused = run({ op: 'promote', database: 'shop', as: 'none', job: 'b'.repeat(32), repeated })
    await expect(refused).rejects.toMatchObject({ code: code === 'DISK_FULL' ? 'DATABASE_NOT_FOUND' : code })
  })

  test('is refused with another moment', async () => {
    const { step, run } = startNode('restore')
    step.resolve()
    await run()
    await expect(run({ ...REQUESTS.restore, atMs: 5 } as Operation)).rejects.toMatchObject({ code: 'CONFLICT' })
  })

  test('is refused with another file', async () => {
    const { result } = startNode('import')
    const send = (byte: number) =>
      result({ op: 'writePart', transfer, at: 0, bytes: Buffer.alloc(LIMITS.partBytes, byte) })
    await result(REQUESTS.import)
    expect([await send(1), await send(1)]).toEqual([{ received: true }, { received: true }])
    await expect(send(2)).rejects.toMatchObject({ code: 'CONFLICT' })
  })
})

test('a job is hidden from other apps and databases, and only an admin lists ids', async () => {
  const { result } = startNode('import')
  await result(REQUESTS.import)
  for (const principal of [{ app: 'other' }, { databases: ['shop'] }]) {
    const over = { hops: 1, principal }
    expect(await result({ op: 'jobs', app: 'app' }, over)).toMatchObject({ jobs: [] })
    await expect(result({ op: 'endTransfer', transfer }, over)).rejects.toMatchObject({ code: 'TRANSFER_NOT_FOUND' })
  }
  const asWriter = { hops: 1, principal: { scope: 'write' } } as const
  await expect(result({ op: 'jobs' }, asWriter)).rejects.toMatchObject({ code: 'FORBIDDEN' })
  expect(await result({ op: 'jobs', job }, asWriter)).toMatchObject({ jobs: [{ job }] })
})

test('a writer sees the running copies, without their ids', async () => {
  const node = startNode('branch')
  const { ended } = await node.begin()
  const list = (scope: 'read' | 'write') =>
    node.result<JobList>({ op: 'jobs', state: 'running' }, { hops: 1, principal: { scope } })
  const seen = await list('write')
  expect(seen.jobs).toMatchObject([{ kind: 'branch', database: 'pr', source: 'shop' }])
  expect(JSON.stringify(seen)).not.toContain(job)
  await expect(list('read')).rejects.toMatchObject({ code: 'FORBIDDEN' })
  node.step.resolve()
  await ended
})

test('a job whose caller is gone is cancelled with its files, and forgotten after a day', async () => {
  const node = startNode('import')
  let nowMs = 0
  const runner = new JobRunner({ ...node.components, peerId: HERE, quietMs: () => 0, nowMs: () => nowMs, idleMs: 50 })
  const subject = { job, kind: 'import', app: 'app', database: 'prod' } as const
  await runner.start(subject, { from: 'app' }, ({ receive }) => receive(1)).catch(() => undefined)
  await runner.get(subject)?.ended
  expect([runner.all(), node.files()]).toMatchObject([[{ error: { code: 'CANCELLED' } }], []])
  nowMs = 25 * 3_600_000
  while (readdirSync(node.jobsDirectory).length > 0) await pause(5)
  expect(runner.all()).toEqual([])
  await runner.close()
})

test('a node that stops deletes the files of its jobs', async () => {
  const { result, files, service } = startNode('import')
  await result(REQUESTS.import)
  await result({ op: 'writePart', transfer, at: 0, bytes: new Uint8Array(LIMITS.partBytes) })
  expect(files()).toHaveLength(1)
  await service.close()
  expect(files()).toEqual([])
})

test('a deletion that outlasts its request has an unknown outcome', async () => {
  const { components, result } = startNode('import')
  Object.assign(components.coordinator, { ask: () => new Promise(() => undefined) })
  const deletion = result({ op: 'delete', database: 'shop' }, { timeoutMs: 20 })
  await expect(deletion).rejects.toMatchObject({ code: 'OUTCOME_UNKNOWN' })
})

test('exports that wait to be read count for the share of their database', async () => {
  const { step, run } = startNode('export', { principal: { scope: 'read', databases: ['shop'] } })
  step.resolve()
  const begin = () => run({ op: 'export', database: 'shop', format: 'sql' })
  expect([await begin(), await begin()]).toMatchObject([{ phase: 'ready' }, { phase: 'ready' }])
  await expect(begin()).rejects.toMatchObject({ code: 'CONCURRENCY_LIMITED' })
})

test.each(['import', 'restore', 'branch'] as const)(
  '%s passes wake on, and its retry may leave that out',
  async (kind) => {
    const { step, steps, run } = startNode(kind)
    step.resolve()
    expect(await run({ ...REQUESTS[kind], wake: false } as Operation)).toEqual(await run())
    expect(steps).toMatchObject([{ wake: false }])
    expect((steps[0] as CallerRequest<'seed'>).isChecked).toBe(kind !== 'import' || undefined)
  },
)

test.each(['backup', 'purgeHistory', 'export', 'branch'] as const)(
  'a job of the kind %s does not begin at a damaged replica, because it could not move to another node later',
  async (kind) => {
    const { components, ask, list, steps } = startNode(kind, { isDamaged: true })
    const others = components.coordinator.ask
    const begun: unknown[] = []
    Object.assign(components.coordinator, {
      ask: async (request: CallerRequest) => {
        if (request.kind === 'verify') begun.push(...(await list()))
        return others(request)
      },
    })
    // An export waits for a wake instead, which these doubles never answer.
    const [code, timeoutMs] = kind === 'export' ? ['TIMEOUT', 300] : ['NOT_REPLICA', 60_000]
    const request = { ...REQUESTS[kind], database: 'shop' } as Operation
    expect(await ask(request, { hops: 1, timeoutMs })).toMatchObject({ error: { code } })
    expect({ steps, begun }).toEqual({ steps: [], begun: [] })
  },
)
