import { type ChildProcess, type SpawnOptions, spawn } from 'node:child_process'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { createApiKey } from '@dbcluster/auth'
import { DbClusterError } from '@dbcluster/protocol'
import { onShutdownSignals } from '@dbcluster/runtime'
import { withOperatorLine } from '../connection/operator-line.js'
import type { SetupEnvironment } from './machine.js'
import type { Target } from './target.js'

/** A first start may check an untested rqlited. */
const STARTED_WITHIN_MS = 180_000
const POLL_MS = 100
/** Of the node's output, for the error. */
const OUTPUT_MAX_CHARS = 2_000

/**
 * Runs the node once with the permission to found a network, which its file never has. A second call founds nothing.
 * @returns a new API key of the app
 * @throws DbClusterError `NODE_UNREACHABLE` with the output of a node that does not start
 */
export const foundNetwork = async (
  { dataDir, configFile }: Target,
  { app, asUser }: { readonly app: string; readonly asUser: SpawnOptions },
  environment: SetupEnvironment,
): Promise<string> => {
  const args = [environment.programs.node, '--config', configFile, '--set', 'discovery.may_found=true']
  const node = spawn(process.execPath, args, { ...asUser, stdio: ['ignore', 'pipe', 'pipe'] })
  let output = ''
  const keep = (text: unknown): void => {
    output = (output + String(text)).slice(-OUTPUT_MAX_CHARS)
  }
  for (const stream of [node.stdout, node.stderr]) stream?.on('data', keep)
  const ended = new Promise((resolve) => node.on('error', keep).once('close', resolve))
  const stopListening = onShutdownSignals({ onShutdown: () => node.kill(), onImmediate: () => process.exit(130) })
  try {
    if (await hasStarted(node, dataDir)) return await createKey(app, { ...environment, dataDir })
  } finally {
    node.kill()
    await ended
    stopListening()
  }
  throw new DbClusterError('NODE_UNREACHABLE', `the node did not start:\n${output.trim()}`, {
    hint: 'correct this, and run the same command again',
  })
}

const hasStarted = async (node: ChildProcess, dataDir: string): Promise<boolean> => {
  const untilMs = performance.now() + STARTED_WITHIN_MS
  while (node.exitCode === null && node.signalCode === null && performance.now() < untilMs) {
    const announcement = await readFile(join(dataDir, 'node.json'), 'utf8').catch(() => 'null')
    if (node.pid !== undefined && JSON.parse(announcement)?.pid === node.pid) return true
    await pause(POLL_MS)
  }
  return false
}

const createKey = (app: string, from: SetupEnvironment & { readonly dataDir: string }): Promise<string> =>
  withOperatorLine(from, async (line) => {
    const { key, record } = createApiKey({ app, scope: 'write' })
    const made = await line.ask({ op: 'createKey', app, scope: 'write', hash: record.hash, name: 'first key' })
    return key.replace(record.id, made.key.id)
  })
