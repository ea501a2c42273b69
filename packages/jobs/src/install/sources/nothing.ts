import { writeFile } from 'node:fs/promises'
import { emptyDatabase } from '@dbcluster/base'
import type { Source } from './source.js'

/** Writes a SQLite file without tables. rqlited does not open a file of 0 bytes. */
export const fromNothing: Source = async (to) => {
  const content = emptyDatabase()
  await writeFile(to, content, { mode: 0o600 })
  return { report: { bytes: content.length }, isChecked: true }
}
