import { type FileHandle, open } from 'node:fs/promises'
import { SYNC_PAGE_BYTES as PAGE_BYTES } from '@dbcluster/protocol'

/** Where a page is stored. Slots count from 0. */
export interface Place {
  readonly path: string
  readonly slot: number
}

/** Reads pages into one buffer. A page without a place is zero. @throws Error if a file is too short */
export const readPages = async (places: readonly (Place | undefined)[]): Promise<Buffer> => {
  const pages = Buffer.alloc(places.length * PAGE_BYTES)
  await eachRun(places, pages, async (file, run, at) => (await file.read(run, 0, run.length, at)).bytesRead)
  return pages
}

/** Writes the pages of one buffer. @throws Error if the disk is full */
export const writePages = (places: readonly Place[], pages: Buffer): Promise<void> =>
  eachRun(places, pages, async (file, run, at) => (await file.write(run, 0, run.length, at)).bytesWritten)

/** Moves neighbouring pages in one call. No file stays open, since a node can have thousands of logs. */
const eachRun = async (
  places: readonly (Place | undefined)[],
  pages: Buffer,
  move: (file: FileHandle, run: Buffer, at: number) => Promise<number>,
): Promise<void> => {
  for (const path of new Set(places.flatMap((place) => place?.path ?? []))) {
    const file = await open(path, 'r+')
    try {
      for (let from = 0, end = 1; from < places.length; from = end++) {
        const first = places[from]
        if (first?.path !== path) continue
        while (places[end]?.path === path && places[end]?.slot === first.slot + end - from) end += 1
        const run = pages.subarray(from * PAGE_BYTES, end * PAGE_BYTES)
        if ((await move(file, run, first.slot * PAGE_BYTES)) < run.length) throw new Error('a file ends too early')
      }
    } finally {
      await file.close()
    }
  }
}
