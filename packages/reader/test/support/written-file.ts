import { execFileSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { DatabaseSync } from '@photostructure/sqlite'
import type { DatabaseFile } from '../../src/index.js'

/** A file that somebody writes while it is read, as rqlited does: with a write-ahead log. */
export class WrittenFile {
  readonly directory = mkdtempSync(join(tmpdir(), 'dbcluster-reader-'))
  readonly file: DatabaseFile = { path: join(this.directory, 'db.sqlite'), run: '1' }
  #writer = this.#open()

  write(sql: string): void {
    this.#writer.exec(sql)
  }

  /** What rqlited does for a snapshot. `busy` is 1 where a read stands in its way. */
  checkpoint(): { readonly busy: unknown } {
    const { busy } = this.#writer.prepare('PRAGMA wal_checkpoint(TRUNCATE)').get()
    return { busy }
  }

  /** What rqlited does when it starts, or installs a snapshot: another file takes the place of this one. */
  replace(): void {
    this.close()
    for (const end of ['', '-wal', '-shm']) rmSync(`${this.file.path}${end}`, { force: true })
    this.#writer = this.#open()
  }

  /** Another file with the same content. Another process copies it, because closing the file here would drop the writer's locks. */
  copy(): WrittenFile {
    const copy = new WrittenFile()
    copy.close()
    this.checkpoint()
    execFileSync('cp', [this.file.path, copy.file.path])
    copy.#writer = new DatabaseSync(copy.file.path)
    return copy
  }

  /** What rqlited does when it stops. */
  close(): void {
    if (this.#writer.isOpen) this.#writer.close()
  }

  remove(): void {
    this.#writer.close()
    rmSync(this.directory, { recursive: true, force: true })
  }

  #open(): InstanceType<typeof DatabaseSync> {
    const writer = new DatabaseSync(this.file.path)
    writer.exec('PRAGMA journal_mode = wal; CREATE TABLE about (made INTEGER)')
    return writer
  }
}
