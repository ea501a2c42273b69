import { resolve } from 'node:path'
import { isLoopback, loadNodeConfig, type NodeConfig } from '@dbcluster/config'
import { DbClusterError } from '@dbcluster/protocol'
import {
  checkRqlited,
  describeRqlited,
  findRqlited,
  isTestedRqlited,
  RECOMMENDED_RQLITE,
  RQLITED_CHECKS,
  type RqliteBinary,
} from '@dbcluster/rqlite'
import { onShutdownSignals } from '@dbcluster/runtime'
import pc from 'picocolors'
import { ProgressLine } from '../../terminal/progress-line.js'
import {
  checkClock,
  checkDataDirectory,
  checkFileDescriptors,
  checkLibc,
  checkNodeJs,
  checkPorts,
  type Finding,
  failure,
  loadReader,
  raftHostOf,
} from './machine.js'
import { checkBackupStore, checkKeys, checkPeers } from './network.js'

/** The options of `dbcluster doctor`. */
export interface DoctorOptions {
  readonly config?: string
  readonly set: readonly string[]
  readonly rqlited?: string
  readonly json?: boolean
}

/** Runs all checks, prints their results, and sets the exit code. */
export const runDoctor = async (options: DoctorOptions, directory: string): Promise<void> => {
  const report = new Report(options.json === true)
  const interrupted = new AbortController()
  const stopListening = onShutdownSignals({
    onShutdown: () => interrupted.abort(new DbClusterError('CANCELLED', 'the checks were interrupted')),
    onImmediate: () => process.exit(130),
  })
  try {
    await examine(options, { directory, report, signal: interrupted.signal })
    process.exitCode = report.end() ? 0 : 1
  } catch (error) {
    if (!interrupted.signal.aborted) throw error
    process.stderr.write('\nThe checks were interrupted.\n')
    process.exitCode = 130
  } finally {
    stopListening()
  }
}

interface Examination {
  /** The directory in which the user typed the command. */
  readonly directory: string
  readonly report: Report
  readonly signal: AbortSignal
}

const examine = async (options: DoctorOptions, { directory, report, signal }: Examination): Promise<void> => {
  const check = async (name: string, run: () => Finding | Promise<Finding>): Promise<void> => {
    report.begin(name)
    const finding = await (async () => run())().catch(failure)
    signal.throwIfAborted()
    report.add({ name, ...finding })
  }
  // In a container, variables may be all the configuration that a node has.
  const isConfigured =
    options.config !== undefined || options.set.length > 0 || Boolean(process.env.DBCLUSTER_DISCOVERY__FOUNDERS)
  let config: NodeConfig | undefined
  await check('configuration', () => {
    const loaded = loadNodeConfig({ file: options.config, env: process.env, sets: options.set, directory })
    config = loaded.config
    if (!isConfigured)
      return { status: 'skipped', message: 'add --config FILE to check ports, data directory, keys, peers and backups' }
    if (loaded.warnings.length === 0) return { status: 'ok', message: 'it is valid' }
    return { status: 'warning', message: loaded.warnings.join('\n'), hint: 'change the keys that are named' }
  })
  await check('node-js', () => checkNodeJs(process.versions.node))
  await check('libc', checkLibc)
  await check('file-descriptors', () => checkFileDescriptors(config))
  const own = isConfigured ? config : undefined
  await check('clock', () => checkClock(own))
  if (own !== undefined) {
    await check('data-directory', () => checkDataDirectory(own))
    await check('ports', () => checkPorts(own))
    await check('keys', () => checkKeys(own))
    await check('peers', () => checkPeers(own, signal))
    await check('backup-store', () => checkBackupStore(own, signal))
  }
  let binary: RqliteBinary | undefined
  await check('rqlited', async () => {
    const configuredPath = options.rqlited === undefined ? config?.rqlite.path : resolve(directory, options.rqlited)
    const production = process.env.NODE_ENV === 'production'
    const allowEmbedded = config?.rqlite.allowEmbedded
    const raftHost = own && (await raftHostOf(own))
    const openRaftHost = raftHost === undefined || isLoopback(raftHost) ? undefined : raftHost
    binary = await describeRqlited(
      await findRqlited({ configuredPath, pathEnv: process.env.PATH, production, openRaftHost, allowEmbedded }),
    )
    return judgeVersion(binary)
  })
  if (binary === undefined) return
  // Skip the remaining checks if SQLite's binding does not load. The check `libc` has already reported the reason.
  const reader = await loadReader().catch(() => undefined)
  if (reader === undefined) return
  await checkRqlited({
    binary,
    openFile: (path) => new reader.Connection({ path, run: 'check' }, 1024 * 1024),
    onBegin: (name) => report.begin(`${name} (${RQLITED_CHECKS.indexOf(name) + 1} of ${RQLITED_CHECKS.length})`),
    onResult: (result) => report.add(result),
    signal,
  })
}

const judgeVersion = async (binary: RqliteBinary): Promise<Finding> => {
  const found = `${binary.path} is rqlite ${binary.version}`
  const hint = `for production, use rqlite ${RECOMMENDED_RQLITE}`
  if (binary.embedded) return { status: 'warning', message: `${found}, a third party's build for development`, hint }
  if (await isTestedRqlited(binary)) return { status: 'ok', message: `${found}, a tested version` }
  return {
    status: 'warning',
    message: `${found}, which dbcluster was not tested with; a node runs the checks below at its first start`,
    hint,
  }
}

type Result = Finding & { readonly name: string }

const COLORS = { ok: pc.green, warning: pc.yellow, failed: pc.red, skipped: pc.dim } as const

/** Prints each result as it comes, or all of them as JSON at the end. */
class Report {
  readonly #isJson: boolean
  readonly #results: Result[] = []
  readonly #progress = new ProgressLine(process.stderr)

  constructor(isJson: boolean) {
    this.#isJson = isJson
  }

  begin(name: string): void {
    this.#progress.show(`checking ${name}`)
  }

  add(result: Result): void {
    this.#results.push(result)
    this.#progress.clear()
    if (this.#isJson) return
    const { name, status, message, hint } = result
    const text = hint === undefined ? message : `${message}\n${pc.bold('What to do:')} ${hint}`
    process.stdout.write(
      `${COLORS[status](status.padEnd(8))}${name.padEnd(21)}${text.replaceAll('\n', `\n${' '.repeat(29)}`)}\n`,
    )
  }

  /** Prints the summary, or all results as JSON. @returns true unless a check has failed */
  end(): boolean {
    const namesOf = (wanted: Result['status']): readonly string[] =>
      this.#results.flatMap(({ name, status }) => (status === wanted ? name : []))
    const [failed, warned] = [namesOf('failed'), namesOf('warning')]
    const ok = failed.length === 0
    const summary = `${ok ? 'No check failed' : `Failed: ${failed.join(', ')}`}.${warned.length === 0 ? '' : ` Warnings: ${warned.join(', ')}.`}`
    process.stdout.write(
      this.#isJson ? `${JSON.stringify({ ok, checks: this.#results }, undefined, 2)}\n` : `\n${summary}\n`,
    )
    return ok
  }
}
