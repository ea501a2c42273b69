import { execFileSync, spawn } from 'node:child_process'
import { chmodSync, existsSync, mkdtempSync, readdirSync, realpathSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { eventually, findPortRanges, startReaper } from '@dbcluster/testkit'
import pg from 'pg'

/** Where Debian and Ubuntu install each version. */
const VERSIONS = '/usr/lib/postgresql'
/** PostgreSQL refuses to run as root. */
const NOBODY = 65_534
/** The size of each pool. */
export const CONNECTIONS_PER_DATABASE = 16

/** A running primary with two standbys. */
export interface Postgres extends AsyncDisposable {
  /** The main process and the data directory of each. */
  readonly servers: readonly { readonly pid: number; readonly dataDir: string }[]
  /** A pool for the database `postgres` of the primary. */
  readonly admin: pg.Pool
  /** Makes a pool for a database of the primary. */
  connect(database: string): pg.Pool
}

/** The directory of PostgreSQL's programs, if it is installed. */
export const findPostgres = (): string | undefined => {
  const versions = existsSync(VERSIONS) ? readdirSync(VERSIONS).sort((a, b) => Number(b) - Number(a)) : []
  return [...(process.env.PATH ?? '').split(':'), ...versions.map((version) => join(VERSIONS, version, 'bin'))].find(
    (directory) => ['postgres', 'initdb', 'pg_basebackup'].every((name) => existsSync(join(directory, name))),
  )
}

/** Starts a primary and two standbys. A commit waits for one standby, as it does with three replicas of Raft. */
export const startPostgres = async (maxConnections: number): Promise<Postgres> => {
  const root = mkdtempSync(join(realpathSync(tmpdir()), 'dbcluster-test-postgres-'))
  const { reap } = startReaper(root)
  const port = (await findPortRanges(1, 3))[0]?.start ?? 0
  const options = { stdio: 'ignore', cwd: root, ...(process.getuid?.() === 0 && { uid: NOBODY, gid: NOBODY }) } as const
  const program = (name: string): string => join(findPostgres() ?? '', name)
  const serve = (at: number): Postgres['servers'][number] => {
    const dataDir = join(root, String(at))
    const address = ['-h', '127.0.0.1', '-p', String(port + at), '-k', root]
    const settings = ['-N', String(maxConnections), '-c', 'synchronous_standby_names=ANY 1 (*)']
    return { pid: spawn(program('postgres'), ['-D', dataDir, ...address, ...settings], options).pid ?? 0, dataDir }
  }
  const pools: pg.Pool[] = []
  const connect = (database: string): pg.Pool => {
    const limits = { max: CONNECTIONS_PER_DATABASE, idleTimeoutMillis: 0 }
    const pool = new pg.Pool({ host: '127.0.0.1', port, user: 'app', database, ...limits })
    pools.push(pool.on('error', () => undefined))
    return pool
  }
  const stop = (): Promise<void> =>
    Promise.all(pools.filter(({ ending }) => !ending).map((pool) => pool.end())).then(reap)
  try {
    chmodSync(root, 0o777)
    execFileSync(program('initdb'), ['-U', 'app', join(root, '0')], options)
    const servers = [serve(0)]
    const admin = connect('postgres')
    await eventually('PostgreSQL answers', () => admin.query('SELECT 1'))
    for (const at of [1, 2]) {
      const source = ['-h', '127.0.0.1', '-p', String(port), '-U', 'app']
      execFileSync(program('pg_basebackup'), [...source, '-R', '-c', 'fast', '-D', join(root, String(at))], options)
      servers.push(serve(at))
    }
    return { servers, admin, connect, [Symbol.asyncDispose]: stop }
  } catch (error) {
    await stop()
    throw error
  }
}
