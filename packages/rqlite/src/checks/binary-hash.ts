import { createHash } from 'node:crypto'
import { createReadStream } from 'node:fs'
import { stat } from 'node:fs/promises'
import { join } from 'node:path'
import { readJsonFile, replaceFile } from '../internals/replica-files.js'

/** In the data directory. It only saves time: to read and hash an rqlited takes a tenth of a node's start. */
const RECORD_FILE = 'rqlited-hash.json'

/** The SHA-256 of a file. */
export const sha256Of = async (path: string): Promise<string> => {
  const hash = createHash('sha256')
  for await (const piece of createReadStream(path, { highWaterMark: 1024 * 1024 })) hash.update(piece)
  return hash.digest('hex')
}

/** The same, from the record in a data directory if the file has not changed since. */
export const rememberedSha256Of = async (path: string, dataDir: string): Promise<string> => {
  // No program can set back the time of the last status change.
  const { dev, ino, size, ctimeNs } = await stat(path, { bigint: true })
  const stamp = [dev, ino, size, ctimeNs].join(' ')
  const file = join(dataDir, RECORD_FILE)
  const known = (await readJsonFile(file)) as { readonly stamp?: unknown; readonly sha256?: unknown } | undefined
  if (known?.stamp === stamp && typeof known.sha256 === 'string') return known.sha256
  const sha256 = await sha256Of(path)
  // A node must start on a full disk too.
  await replaceFile(file, `${JSON.stringify({ stamp, sha256 })}\n`).catch(() => undefined)
  return sha256
}
