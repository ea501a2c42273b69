import { existsSync, watch } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import type { TestCluster } from '@dbcluster/testkit'
import { expect } from '@jest/globals'
import { startCommand } from '../command.js'
import { queryFile } from './collected.js'

/** Each write gives all rows of a database one `stamp`, and their number as `size`. */
export const QUERY = 'SELECT n, stamp, size, filler FROM items ORDER BY n'
/** The databases of the model. */
export const MATCH = 'm-*'

/** A file, and the real command that collects into it. */
export class Consumer {
  readonly path: string
  readonly #cluster: TestCluster
  readonly #name: string
  #running: ReturnType<typeof startCommand> | undefined

  constructor(cluster: TestCluster, name: string) {
    this.path = join(cluster.directory, name)
    this.#cluster = cluster
    this.#name = name
  }

  /** What the last command has printed. */
  get output(): string {
    return Object.values(this.#running?.output ?? {}).join('')
  }

  /** Starts the command. @returns its end */
  start(...more: readonly string[]): ReturnType<typeof startCommand>['ended'] {
    const { directory, key, gateway } = this.#cluster
    const args = ['db', 'collect', QUERY, '--into', this.#name, '--match', MATCH, '--url', gateway.url, ...more]
    this.#running = startCommand({ directory, variables: { DBCLUSTER_API_KEY: key } }, args)
    return this.#running.ended
  }

  /** Sends a signal, and waits for the end of the command. */
  async stop(signal: NodeJS.Signals): Promise<void> {
    await this.#running?.stop(signal)
  }

  /** Calls `cause`, and kills the command at the given write to its log. Kills it after `limitMs` if there are fewer writes. */
  async killAtWrite(count: number, cause: () => unknown, limitMs = 3_000): Promise<void> {
    const reached = new AbortController()
    let writes = 0
    const watcher = watch(this.#cluster.directory, (event, name) => {
      if (event !== 'change' || name !== `${this.#name}-wal` || ++writes !== count) return
      void this.stop('SIGKILL').then(() => reached.abort(), reached.abort.bind(reached))
    })
    try {
      await cause()
      await Promise.race([this.#running?.ended, pause(limitMs, null, { signal: reached.signal }).catch(() => null)])
      await this.stop('SIGKILL')
    } finally {
      reached.abort()
      watcher.close()
    }
  }

  /** Checks that the file is sound, and that each database has all rows of one write, and a position. */
  expectWhole(): void {
    if (!existsSync(this.path)) return
    expect(queryFile(this.path, 'PRAGMA integrity_check')).toEqual([['ok']])
    const torn = `SELECT database FROM rows GROUP BY database
      HAVING count(*) != max(size) OR count(DISTINCT stamp) != 1 OR database NOT IN (SELECT database FROM dbcluster_databases)`
    expect(queryFile(this.path, torn)).toEqual([])
  }

  /** A line for each row and each failed database. */
  lines(): readonly string[] {
    const sql = `SELECT concat_ws(' ', database, n, stamp, size, length(filler)) FROM rows
      UNION ALL SELECT database || ' ' || code FROM dbcluster_errors`
    return queryFile(this.path, sql).map(String).sort()
  }
}
