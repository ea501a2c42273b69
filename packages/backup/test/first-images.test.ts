import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from '@jest/globals'
import { FirstImages } from '../src/history/write/first-images.js'
import { aboutOf, logger, signal, trustedClock } from './support/backup-node.js'
import { storeIsDown } from './support/memory-store.js'

test('files that wait for the store outlast a restart, unless they are damaged or purged', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'dbcluster-first-images-'))
  const [directory, waiting] = [join(folder, 'backups'), join(folder, 'backups-waiting')]
  const stored: string[] = []
  const start = (isStoreDown: boolean): FirstImages =>
    new FirstImages({
      ...{
        directory,
        logger,
        signal,
        clock: trustedClock(Date.now),
        nowMs: Date.now,
        checkRoom: async () => undefined,
      },
      aboutSeeded: (database) => ({ ...aboutOf(1), database }),
      save: async ({ file }) => (isStoreDown ? Promise.reject(storeIsDown()) : stored.push(readFileSync(file, 'utf8'))),
    })
  try {
    mkdirSync(directory)
    const first = start(true)
    for (const seed of ['kept', 'damaged', 'purged']) {
      writeFileSync(join(folder, seed), seed)
      await first.around({ database: `app_${seed}`, seed, file: join(folder, seed) }, async (onBegun) => onBegun())
    }
    await first.settled()
    writeFileSync(join(waiting, 'damaged.sqlite'), 'dameged')
    const second = start(false)
    await second.load()
    await second.drop('app_purged')
    await second.retry()
    expect([stored, readdirSync(waiting)]).toEqual([['kept'], []])
  } finally {
    rmSync(folder, { recursive: true })
  }
})
