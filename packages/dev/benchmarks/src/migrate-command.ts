import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdir, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { appProgram, type TestCluster } from '@dbcluster/testkit'

const FOLDER = 'migrations'

/** Writes a file to the folder that {@link runMigrate} applies. */
export const writeMigration = async (
  { directory }: Pick<TestCluster, 'directory'>,
  name: string,
  sql: string,
): Promise<void> => {
  await mkdir(join(directory, FOLDER), { recursive: true })
  await writeFile(join(directory, FOLDER, name), sql)
}

/** Removes a file of {@link writeMigration}. */
export const removeMigration = ({ directory }: TestCluster, name: string): Promise<void> =>
  rm(join(directory, FOLDER, name))

/** Migrates one database at the first node. @throws Error with the output of the command unless it applied a file */
export const migrateOne = async (
  cluster: TestCluster,
  database: string,
  options: readonly string[] = [],
): Promise<void> => {
  const { end, migrated, lines } = await runMigrate(cluster, [
    database,
    '--url',
    cluster.nodes[0]?.url ?? '',
    ...options,
  ])
  if (end !== 0 || migrated === 0) throw new Error(`migrate ended with ${end}: ${lines.join(' ')}`)
}

/**
 * Runs `dbcluster migrate` to its end.
 * @param kill when the command gets SIGKILL: after this number of migrated databases
 */
export const runMigrate = async (
  cluster: Pick<TestCluster, 'directory' | 'key'>,
  options: readonly string[],
  kill?: number,
) => {
  const args = ['migrate', FOLDER, ...options]
  const sinceMs = performance.now()
  const child = spawn(process.execPath, [appProgram('cli'), ...args], {
    cwd: cluster.directory,
    env: { DBCLUSTER_API_KEY: cluster.key, NO_COLOR: '1' },
    stdio: ['ignore', 'pipe', 'inherit'],
  })
  const closed = once(child, 'close') as Promise<[number | null, string | null]>
  let migrated = 0
  const lines: string[] = []
  for await (const line of createInterface({ input: child.stdout })) {
    lines.push(line)
    if (line.includes(': applied ') && ++migrated === kill) child.kill('SIGKILL')
  }
  const [code, signal] = await closed
  const seconds = (performance.now() - sinceMs) / 1_000
  return { end: code ?? signal, migrated, lines, lastLine: lines.at(-1) ?? '', seconds }
}
