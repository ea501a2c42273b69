import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { RqliteBinary } from '../binary/describe-rqlited.js'
import { RECOMMENDED_RQLITE, RECOMMENDED_RQLITE_URL } from '../binary/versions.js'
import type { Check, CheckResult } from './check.js'
import { HISTORY_CHECKS } from './history-checks.js'
import { clearLab, type FileConnection, Lab } from './lab.js'
import {
  changedAddresses,
  changedVoters,
  clientCertificates,
  creation,
  election,
  startFromFile,
  status,
} from './raft-checks.js'
import { credentials, errorTexts, sqlFunctions, sqliteVersion, values } from './sql-checks.js'
import { fileReads, longReads, snapshots, stops } from './storage-checks.js'

const CHECKS: readonly Check[] = [
  ...[status, creation, fileReads, snapshots, stops, longReads, changedVoters, changedAddresses, startFromFile],
  ...HISTORY_CHECKS,
  ...[election, errorTexts, values, credentials, clientCertificates, sqlFunctions, sqliteVersion],
]

/** The names of all checks of a binary, in the order in which they run. */
export const RQLITED_CHECKS: readonly string[] = CHECKS.map(({ name }) => name)

/** Settings of {@link checkRqlited}. */
export interface CheckRqlitedInit {
  readonly binary: RqliteBinary
  /** Opens a SQLite file as the node's reads do. */
  readonly openFile: (path: string) => FileConnection
  /** A directory for the checks alone. It is removed before and after them. @default a new temporary one */
  readonly directory?: string
  /** Names of the checks to run. @default all */
  readonly only?: readonly string[] | undefined
  /** Time for one check. @default 60_000 */
  readonly limitMs?: number
  readonly onBegin?: (name: string) => void
  readonly onResult?: (result: CheckResult) => void
  readonly signal?: AbortSignal
}

const HINT = `use rqlite ${RECOMMENDED_RQLITE} (${RECOMMENDED_RQLITE_URL})`

/**
 * Tests each assumption that dbcluster makes about rqlited, with replicas on free ports of loopback. No process or file stays behind.
 * @throws the reason of the signal
 */
export const checkRqlited = async (init: CheckRqlitedInit): Promise<readonly CheckResult[]> => {
  const directory = init.directory ?? (await mkdtemp(join(tmpdir(), 'dbcluster-doctor-')))
  const results: CheckResult[] = []
  try {
    if (init.directory !== undefined) await clearLab(directory)
    for (const check of CHECKS.filter(({ name }) => init.only?.includes(name) ?? true)) {
      init.onBegin?.(check.name)
      const result = await runCheck(check, { ...init, directory })
      init.signal?.throwIfAborted()
      results.push(result)
      init.onResult?.(result)
    }
    return results
  } finally {
    await rm(directory, { recursive: true, force: true })
  }
}

const runCheck = async (
  { name, assumes, protectsData, run }: Check,
  init: CheckRqlitedInit & { readonly directory: string },
): Promise<CheckResult> => {
  const end = new AbortController()
  const abort = (): void => end.abort()
  const timer = setTimeout(abort, init.limitMs ?? 60_000)
  init.signal?.addEventListener('abort', abort)
  const lab = new Lab({ ...init, signal: end.signal })
  try {
    const found = await run(lab)
    if (typeof found === 'object') return { name, status: 'warning', message: found.warning, hint: HINT }
    return { name, status: 'ok', message: found === undefined ? assumes : `${assumes}; ${found}` }
  } catch (error) {
    const message = `could not confirm that ${assumes} (${(error as Error).message})`
    const hint = end.signal.aborted ? `if this machine was very busy, try again; else ${HINT}` : HINT
    return { name, status: protectsData ? 'failed' : 'warning', message, hint }
  } finally {
    clearTimeout(timer)
    init.signal?.removeEventListener('abort', abort)
    abort()
    await lab.dispose()
  }
}
