import { descriptorsMax } from '@dbcluster/base'

/** A connection takes three descriptors, and sockets need the rest. */
const DESCRIPTORS_PER_FILE = 8
const FILES = { fewest: 200, most: 1_500 } as const

/** How many databases this process may keep open, by its limit of file descriptors. Only Linux reports that limit. */
export const openFilesMax = (): number =>
  Math.max(FILES.fewest, Math.min(FILES.most, Math.floor((descriptorsMax() ?? 0) / DESCRIPTORS_PER_FILE)))
