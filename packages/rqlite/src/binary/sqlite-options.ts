import { createReadStream } from 'node:fs'

/** Optional functions of SQLite, by the option that it is compiled with to have them. */
const OPTIONS = {
  geopoly: 'ENABLE_GEOPOLY',
  math: 'ENABLE_MATH_FUNCTIONS',
  percentile: 'ENABLE_PERCENTILE',
  soundex: 'SOUNDEX',
} as const

/** More than the longest option. */
const OVERLAP_CHARS = 32

/**
 * The optional functions of the SQLite in a binary. The file holds the texts that `PRAGMA compile_options` gives, so no rqlited has
 * to run. A script that starts rqlited seems to have none, and writes are then limited to what every rqlited can do.
 */
export const sqliteOptionsOf = async (path: string): Promise<readonly string[]> => {
  const found = new Set<string>()
  let text = ''
  for await (const piece of createReadStream(path, { encoding: 'latin1', highWaterMark: 1024 * 1024 })) {
    text = text.slice(-OVERLAP_CHARS) + piece
    for (const [name, option] of Object.entries(OPTIONS)) if (text.includes(`\0${option}\0`)) found.add(name)
  }
  return [...found].sort()
}
