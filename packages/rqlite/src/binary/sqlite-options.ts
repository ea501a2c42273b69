import { createReadStream } from 'node:fs'
import { remembered } from './binary-facts.js'

/** Optional functions of SQLite, by the option that it is compiled with to have them. */
const OPTIONS = {
  geopoly: 'ENABLE_GEOPOLY',
  math: 'ENABLE_MATH_FUNCTIONS',
  percentile: 'ENABLE_PERCENTILE',
  soundex: 'SOUNDEX',
} as const

/** More than the longest option. */
const OVERLAP_BYTES = 32

/**
 * The optional functions of the SQLite in a binary. The file holds the texts that `PRAGMA compile_options` gives, so no rqlited has
 * to run. A script that starts rqlited seems to have none, and writes are then limited to what every rqlited can do.
 * @param dataDir of a node, which remembers the result until the binary changes
 */
export const sqliteOptionsOf = async (path: string, dataDir?: string): Promise<readonly string[]> => {
  // A release that knows other options searches again.
  const fact = `which of ${Object.keys(OPTIONS).join(' ')}`
  const names = await (dataDir === undefined ? search(path) : remembered({ path, dataDir, fact }, search))
  return names.split(' ').filter(Boolean)
}

const search = async (path: string): Promise<string> => {
  const found = new Set<string>()
  let bytes = Buffer.alloc(0)
  for await (const piece of createReadStream(path, { highWaterMark: 1024 * 1024 })) {
    bytes = Buffer.concat([bytes.subarray(-OVERLAP_BYTES), piece])
    for (const [name, option] of Object.entries(OPTIONS))
      if (!found.has(name) && hasText(bytes, option)) found.add(name)
  }
  return [...found].sort().join(' ')
}

/** Whether a text stands between two zeros. A search that includes them is slow, because a binary is full of zeros. */
const hasText = (bytes: Buffer, text: string): boolean => {
  for (let at = bytes.indexOf(text); at !== -1; at = bytes.indexOf(text, at + 1))
    if (bytes[at - 1] === 0 && bytes[at + text.length] === 0) return true
  return false
}
