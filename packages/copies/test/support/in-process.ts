import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { ImportSettings } from '@dbcluster/protocol'
import type { Engine } from '@dbcluster/sql'
import type { JobResults } from '../../src/jobs.js'
import { loadCopy } from '../../src/load/load-copy.js'
import { openDatabase, rowsOf } from '../../src/open-database.js'
import { writeOut } from '../../src/write/write-out.js'

/** Runs jobs in this process: tables of many small cases need no process for each. */
export class Bench {
  readonly folder = mkdtempSync(join(tmpdir(), 'dbcluster-copies-'))
  #files = 0

  /** Puts a text or bytes into a new file. @returns its path */
  file(content: string | Uint8Array): string {
    const path = this.#path()
    writeFileSync(path, content)
    return path
  }

  /** A new SQLite file. @returns its path */
  database(sql: string): string {
    const path = this.#path()
    const database = openDatabase(path, { defensive: false })
    database.exec(sql)
    database.close()
    return path
  }

  load(
    from: string,
    settings: ImportSettings = {},
    engine?: Engine,
  ): { readonly path: string; readonly found: JobResults['loadCopy'] } {
    const path = this.#path()
    return {
      path,
      found: loadCopy({ from, settings, engine }, { result: path, folder: this.folder, onProgress: () => undefined }),
    }
  }

  write(copy: string, format: 'sqlite' | 'sql' | 'csv', table?: string, spreadsheet = false): string {
    const path = this.#path()
    writeOut({ copy, format, table, spreadsheet }, { result: path, folder: this.folder, onProgress: () => undefined })
    return path
  }

  rows(path: string, sql: string): readonly (readonly unknown[])[] {
    const database = openDatabase(path, { readOnly: true })
    try {
      return rowsOf(database, sql)
    } finally {
      database.close()
    }
  }

  remove(): void {
    rmSync(this.folder, { recursive: true, force: true })
  }

  #path(): string {
    this.#files += 1
    return join(this.folder, String(this.#files))
  }
}
