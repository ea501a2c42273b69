import { createHash } from 'node:crypto'
import { createReadStream } from 'node:fs'
import { stat } from 'node:fs/promises'
import { join } from 'node:path'
import { readJsonFile, replaceFile } from '../internals/replica-files.js'

/** In the data directory. It only saves time: to read an rqlited takes a tenth of a node's start. */
const RECORD_FILE = 'rqlited-hash.json'

/** The SHA-256 of a file. */
export const sha256Of = async (path: string): Promise<string> => {
  const hash = createHash('sha256')
  for await (const piece of createReadStream(path, { highWaterMark: 1024 * 1024 })) hash.update(piece)
  return hash.digest('hex')
}

/** The same, from the record in a data directory if the file has not changed since. */
export const rememberedSha256Of = (path: string, dataDir: string): Promise<string> =>
  remembered({ path, dataDir, fact: 'sha256' }, sha256Of)

/** A fact about a binary, from the record in a data directory if the file has not changed since. Otherwise `find` reads the file. */
export const remembered = async (
  { path, dataDir, fact }: Readonly<Record<'path' | 'dataDir' | 'fact', string>>,
  find: (path: string) => Promise<string>,
): Promise<string> => {
  // No program can set back the time of the last status change.
  const { dev, ino, size, ctimeNs } = await stat(path, { bigint: true })
  const stamp = [dev, ino, size, ctimeNs].join(' ')
  const file = join(dataDir, RECORD_FILE)
  const record = (await readJsonFile(file)) as Readonly<Record<string, unknown>> | undefined
  const known = record?.stamp === stamp ? record : { stamp }
  const value = known[fact]
  if (typeof value === 'string') return value
  const found = await find(path)
  // A node must start on a full disk too.
  await replaceFile(file, `${JSON.stringify({ ...known, [fact]: found })}\n`).catch(() => undefined)
  return found
}
