import { rmSync } from 'node:fs'
import { afterEach, beforeEach } from '@jest/globals'
import { DATABASE, signal } from './backup-node.js'
import { MemoryStore, storeIsDown } from './memory-store.js'
import { HistoryNetwork } from './model/history-network.js'

/** A new network and store for each test of a file. */
export const useHistoryWorld = () => {
  const world = {
    store: undefined as unknown as MemoryStore,
    net: undefined as unknown as HistoryNetwork,
    /** The segments of a database, also those in packs, each as `FIRST-LAST`. */
    ranges: (database = DATABASE): readonly string[] =>
      world.store
        .segments()
        .filter((key) => key.includes(`/${database}/`))
        .sort()
        .map((key) => /\/0*(\d+)-0*(\d+)-[^/]+$/.exec(key)?.slice(1).join('-') ?? key),
    images: async (): Promise<number> =>
      (await world.net.node(1).list(DATABASE, signal)).filter(({ note }) => note?.isImage).length,
    restored: async (atMs?: number): Promise<number | undefined> => (await world.net.restore(atMs))?.content,
    setStoreDown: (isDown: boolean): void => {
      world.store.before = () => {
        if (isDown) throw storeIsDown()
      }
    },
  }
  beforeEach(() => {
    world.store = new MemoryStore()
    world.net = new HistoryNetwork(world.store)
  })
  afterEach(() => rmSync(world.net.folder, { recursive: true }))
  return world
}
