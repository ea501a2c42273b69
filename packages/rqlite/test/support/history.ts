import { createHash, randomUUID } from 'node:crypto'
import { copyFile, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { LogEntry } from '@dbcluster/protocol'
import type { ReplicaImage, ReplicaLogRead } from '../../src/history/replica-logs.js'
import { decodeCommand } from '../../src/index.js'
import { eventually } from './eventually.js'
import { NAME, type TestHost } from './host-bench.js'

/** An image and its file. */
export interface Image extends ReplicaImage {
  readonly file: string
}

/** Reads a host's log as soon as it answers. */
export const readLog = async (of: TestHost, afterIndex = 0, maxBytes = 2 ** 30): Promise<ReplicaLogRead> => {
  let read: ReplicaLogRead | undefined
  await eventually('the log is read', async () => {
    read = await of.host.logs.read(NAME, { afterIndex, maxBytes })
    return read !== undefined
  })
  return read as ReplicaLogRead
}

/** Takes an image, with as many attempts as that needs. */
export const imageOf = async (of: TestHost): Promise<Image> => {
  const file = join(of.dataDir, `${randomUUID()}.sqlite`)
  let image: ReplicaImage | undefined
  await eventually('an image is taken', async () => {
    image = await of.host.logs.takeImage(NAME, { to: file })
    return image !== undefined
  })
  return { ...(image as ReplicaImage), file }
}

/** Replays entries onto a copy of a file, or onto an empty one. @returns the path of the result */
export const replayed = async (
  on: TestHost,
  from: string | undefined,
  entries: readonly LogEntry[],
): Promise<string> => {
  const file = join(on.dataDir, `${randomUUID()}.sqlite`)
  await (from === undefined ? writeFile(file, '') : copyFile(from, file))
  await on.host.logs.replay({ file, foreignKeys: true, entries })
  return file
}

/** A hash of all pages. It leaves out the header's change counters and the version of SQLite, which say nothing about the content. */
export const pagesOf = async (file: string): Promise<string> =>
  createHash('sha256')
    .update((await readFile(file)).fill(0, 24, 28).fill(0, 92, 100))
    .digest('hex')

/** The statements of entries. */
export const sqlOf = (entries: readonly LogEntry[]): readonly string[] =>
  entries.flatMap(({ command }) => decodeCommand(command)?.statements.map(({ sql }) => sql) ?? [])
