import { rm } from 'node:fs/promises'
import { eventually, processesBelow, signalProcess } from '@dbcluster/testkit'
import { migrateOne, removeMigration, writeMigration } from '../migrate-command.js'
import { NOTE_COLUMNS, notesScript } from '../notes.js'
import { LargeDatabase, type LargeSetting, MARKS } from './large-database.js'

/** The steps after the import. The rebuild comes last, because it doubles the file. */
export const STEPS = ['write', 'wake', 'column', 'index', 'repair', 'backup', 'restore', 'rebuild'] as const
/** The most that `dbcluster migrate` accepts. */
export const MIGRATION_SECONDS = 600
const WRITES = 1_000
const REBUILD = `CREATE TABLE rebuilt (${NOTE_COLUMNS}, CONSTRAINT has_author CHECK (author >= 0));
INSERT INTO rebuilt SELECT id, author, content FROM notes;
DROP TABLE notes;
ALTER TABLE rebuilt RENAME TO notes;`

/** One row of the report. Only `work` is timed. */
export interface Step {
  readonly title: string
  prepare?(): Promise<unknown>
  work(signal: AbortSignal): Promise<unknown>
  /** Checks what is special to this step. */
  check?(): Promise<unknown>
}

/** Creates the database. The nodes back it up by themselves, and the next step waits for that. */
export const importStep = ({ client, megabytes, limitMs }: LargeSetting, { name }: LargeDatabase): Step => ({
  title: 'import of SQL text',
  work: (signal) => client.databases.import(name, notesScript(megabytes, [MARKS]), { signal }),
  check: () =>
    eventually('the first backup exists', async () => (await client.backups.of(name)).length > 0, { limitMs }),
})

/** What happens to the database after its import. */
export const laterSteps = (setting: LargeSetting, db: LargeDatabase): Record<(typeof STEPS)[number], Step> => {
  const { cluster, client } = setting
  const migration = (name: string, sql: string, word: string): Omit<Step, 'title'> => ({
    prepare: () => writeMigration(cluster, name, sql),
    work: () =>
      migrateOne(cluster, db.name, ['--timeout', String(MIGRATION_SECONDS)]).catch(async (error: unknown) => {
        // The next migration would begin with this file.
        await removeMigration(cluster, name)
        throw error
      }),
    check: () => db.expect(`SELECT count(*) FROM sqlite_master WHERE tbl_name = 'notes' AND instr(sql, '${word}')`, 1),
  })
  return {
    write: {
      title: '1,000 inserts, one request each',
      work: async (signal) => {
        for (let done = 0; done < WRITES && !signal.aborted; done += 1) await db.write()
      },
    },
    wake: {
      title: 'wake, to the first write',
      prepare: async () => {
        await eventually('the database sleeps', () => cluster.ask(0, { op: 'hibernate', database: db.name }))
        await eventually('its replicas have stopped', () => cluster.rqliteds().length === 0)
      },
      work: () => db.write(),
    },
    column: {
      title: 'migration: `ADD COLUMN`',
      ...migration('1_column.sql', 'ALTER TABLE notes ADD COLUMN tier TEXT;', 'tier'),
    },
    index: {
      title: 'migration: `CREATE INDEX`',
      ...migration('2_index.sql', 'CREATE INDEX by_author ON notes (author);', 'by_author'),
    },
    repair: repairStep(setting, db),
    backup: { title: 'backup', work: (signal) => client.backups.create(db.name, { signal }) },
    restore: restoreStep(setting, db),
    rebuild: { title: 'migration: rebuild of the table', ...migration('3_rebuild.sql', REBUILD, 'has_author') },
  }
}

const repairStep = ({ cluster }: LargeSetting, db: LargeDatabase): Step => ({
  title: 'repair, from the loss of a node to three replicas',
  prepare: async () => {
    await cluster.nodes.at(-1)?.start()
    await cluster.settled()
  },
  work: async () => {
    const lost = (await db.whole()).at(-1)
    if (lost === undefined) throw new Error('no node has a replica')
    const below = processesBelow(lost.pid)
    await lost.kill('SIGKILL')
    for (const ref of below) signalProcess(ref, 'SIGKILL')
    await rm(lost.dataDir, { recursive: true, force: true, maxRetries: 3 })
    await db.whole()
  },
})

const restoreStep = (setting: LargeSetting, db: LargeDatabase): Step => {
  const { client } = setting
  const restored = new LargeDatabase(setting, 'restored')
  return {
    title: 'restore under another name',
    work: (signal) => client.backups.restore(db.name, { as: restored.name, at: new Date(), signal }),
    check: async () => {
      restored.marks = db.marks
      await restored.check()
      await eventually('the restored database sleeps', () =>
        setting.cluster.ask(0, { op: 'hibernate', database: restored.name }),
      )
    },
  }
}
