import { hash } from 'node:crypto'
import { readFile, rename, rm, stat, writeFile } from 'node:fs/promises'
import type { CopyComponents } from '@dbcluster/admin'
import { LruMap } from '@dbcluster/base'
import type { JobContext } from '../../work.js'

/** A cleaned template up to `fileBytes` stays in memory, so that only the first sign-up after a change needs a copy process. */
const KEPT_MAX = { files: 16, fileBytes: 16 * 1024 * 1024, bytes: 32 * 1024 * 1024 } as const

interface Cleaned {
  readonly sourceBytes: number
  readonly content: Promise<Buffer>
}

/** For each node, by the hash of the file before its cleaning. */
const KEPT = new WeakMap<object, LruMap<Cleaned>>()

/** Removes the deleted values from the copy of a template, because each customer can read the parts of a full-text index. */
export const cleanTemplate = async (
  node: Pick<CopyComponents, 'copies'>,
  file: string,
  job: Pick<JobContext, 'signal' | 'stopping'>,
): Promise<void> => {
  const { size: sourceBytes } = await stat(file)
  if (sourceBytes > KEPT_MAX.fileBytes) return cleanInPlace(node, file, job.signal)
  const size = { max: KEPT_MAX.bytes, of: (one: Cleaned) => one.sourceBytes }
  const kept = KEPT.get(node.copies) ?? new LruMap<Cleaned>(KEPT_MAX.files, { size })
  KEPT.set(node.copies, kept)
  const key = hash('sha256', await readFile(file))
  const known = kept.get(key)
  if (known !== undefined) return writeFile(file, await known.content)
  // Other sign-ups may wait for this cleaning, so the cancellation of this one does not end it.
  const content = cleanInPlace(node, file, job.stopping).then(() => readFile(file))
  kept.set(key, { sourceBytes, content })
  await content.catch((error: unknown) => {
    kept.delete(key)
    throw error
  })
}

/** Replaces a private copy by one without deleted values. */
export const cleanInPlace = async (
  { copies }: Pick<CopyComponents, 'copies'>,
  file: string,
  signal: AbortSignal,
): Promise<void> => {
  const raw = `${file}.raw`
  await rename(file, raw)
  await copies.cleanCopy(raw, file, { signal }).finally(() => rm(raw, { force: true }))
}
