import { spawn } from 'node:child_process'
import { Socket } from 'node:net'
import { createInterface } from 'node:readline'
import { DbClusterError } from '@dbcluster/client'
import type { ClusterFile } from '../dev/cluster.js'
import { type DevCluster, devClusterIn } from '../dev/variables.js'

/** How much of the error output of `dev` an error quotes. */
const OUTPUT_MAX_CHARS = 16_384

/** A cluster that tests can use. */
export interface ReachedCluster extends DevCluster {
  /** Stops it and deletes its data. Absent if another process owns the cluster. */
  readonly stop?: () => Promise<void>
}

/**
 * Runs `dbcluster dev` until `stop` is called or this process ends. It does not keep this process alive.
 * @param program the built command
 * @throws DbClusterError `NODE_UNREACHABLE` with the output of `dev`, if that ends before its cluster is ready
 */
export const startDev = async (program: string, args: readonly string[]): Promise<ReachedCluster> => {
  // The loaders, the debugger and the coverage of a test runner are not meant for the nodes.
  const env = { ...process.env, NODE_OPTIONS: '', NODE_V8_COVERAGE: '' }
  // In its own session, Ctrl-C does not stop the cluster under the last hooks of the tests.
  const dev = spawn(process.execPath, [program, 'dev', '--json', '--stop-on-eof', '--port=0', ...args], {
    env,
    detached: true,
  })
  let output = ''
  const collect = (text: unknown): void => {
    output = `${output}${text}`.slice(-OUTPUT_MAX_CHARS)
  }
  dev.on('error', collect)
  dev.stdin.on('error', () => undefined)
  dev.stderr.setEncoding('utf8').on('data', collect)
  const ended = new Promise<undefined>((resolve) => dev.once('close', () => resolve(undefined)))
  const printed = new Promise<string>((resolve) => createInterface({ input: dev.stdout }).once('line', resolve))
  const line = await Promise.race([printed, ended])
  if (line === undefined)
    throw new DbClusterError('NODE_UNREACHABLE', `the cluster for the tests did not start: ${output.trim()}`)

  // From now on, `dev` reports only a node that has ended unexpectedly.
  dev.stderr.off('data', collect).on('data', (text: string) => process.stderr.write(text))
  const handles = [dev, ...dev.stdio.filter((pipe) => pipe instanceof Socket)]
  for (const handle of handles) handle.unref()
  const stop = async (): Promise<void> => {
    for (const handle of handles) handle.ref()
    dev.stdin.end()
    await ended
  }
  return { ...devClusterIn(JSON.parse(line) as ClusterFile), stop }
}
