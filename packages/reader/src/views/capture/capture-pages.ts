import { closeSync, openSync, statfsSync } from 'node:fs'
import { SYNC_PAGE_BYTES as PAGE_BYTES } from '@dbcluster/protocol'
import type { MarkedPages } from '../marked-pages.js'
import type { PrivateFile } from '../private-file.js'
import { ViewFailure } from '../view-failure.js'
import { type ClientHeader, ClientPages } from './client-pages.js'
import { hashOf, PageHashes, writeWhole } from './page-hashes.js'
import { beginTrail, pagesSince, type WalTrail } from './wal-trail.js'

/** Pages are written in batches of this many. */
const BATCH_PAGES = 64
/** Stays free: a node stops its replicas when its disk is full. */
const RESERVE_BYTES = 256 * 1024 * 1024

/** What a capture leaves for the next one. */
interface CaptureState {
  /** Counts the captures. */
  readonly sequence: number
  /** The size of the database, in pages. */
  readonly size: number
  /** Without it, the next capture compares all pages. */
  readonly trail: WalTrail | undefined
}

/** Appends the pages of a view that have changed since the last capture to a file. Both files must exist. */
export interface CaptureJob {
  readonly header: ClientHeader
  readonly hashesPath: string
  readonly to: { readonly path: string; readonly at: number; readonly maxBytes: number }
  readonly last: CaptureState
}

/** What a {@link CaptureJob} gave. */
export interface Captured extends CaptureState {
  /** The numbers of the appended pages, ascending. */
  readonly pages: readonly number[]
  /** Whether it had to read the whole file. */
  readonly isComparison: boolean
}

/** A view without an open transaction. */
interface View {
  readonly path: string
  readonly marked: MarkedPages
  readonly file: PrivateFile
}

/** @throws ViewFailure `unsupported`, `moved`; `size` beyond `maxBytes`; `disk` with the code of the system's error */
export const capturePages = (view: View, job: CaptureJob): Captured => {
  const { pageBytes } = view.marked.pages
  if (pageBytes !== PAGE_BYTES) throw new ViewFailure('unsupported', `its pages have ${pageBytes} bytes`)
  const descriptors: number[] = []
  const open = (path: string): number => descriptors[descriptors.push(openSync(path, 'r+')) - 1] as number
  try {
    return capture(view, job, { hashes: new PageHashes(open(job.hashesPath)), target: open(job.to.path) })
  } catch (error) {
    const { syscall, code = '' } = error as NodeJS.ErrnoException
    throw syscall === undefined ? error : new ViewFailure('disk', code)
  } finally {
    for (const descriptor of descriptors) closeSync(descriptor)
  }
}

const capture = (
  view: View,
  { header, last, to }: CaptureJob,
  { hashes, target }: { readonly hashes: PageHashes; readonly target: number },
): Captured => {
  const source = new ClientPages(view.file, header)
  // If the caller has lost the result of a capture, the hashes are ahead of its log. All pages are new then.
  const knownSize = hashes.sequence === last.sequence ? last.size : 0
  const written = last.trail && pagesSince(view.path, last.trail, view.marked)
  const rewritten = view.file.writtenBlocks().map((block) => block + 1)
  const numbers = written ? candidates(source, [1, ...written, ...rewritten], knownSize) : candidates(source, [], 0)

  const [batch, hashOfFree] = [Buffer.allocUnsafe(BATCH_PAGES * PAGE_BYTES), hashOf(Buffer.alloc(PAGE_BYTES))]
  const pages: number[] = []
  for (let from = 0; from < numbers.length; from += BATCH_PAGES) {
    const at = to.at + pages.length * PAGE_BYTES
    let bytes = 0
    for (const number of numbers.subarray(from, from + BATCH_PAGES)) {
      const page = batch.subarray(bytes, bytes + PAGE_BYTES)
      const hasChanged = hashes.replace(number, source.read(number, page) ? hashOf(page) : hashOfFree)
      if (!hasChanged && number <= knownSize) continue
      pages.push(number)
      bytes += PAGE_BYTES
    }
    if (bytes > 0) checkRoom(to, pages.length * PAGE_BYTES)
    writeWhole(target, batch.subarray(0, bytes), at)
  }

  const trail = beginTrail(view.path, view.marked.mark)
  if (!view.marked.isIntact()) throw new ViewFailure('moved', 'rqlited has changed its file during the capture')
  const sequence = last.sequence + 1
  hashes.store(sequence)
  // The next view may leave a page as it is that this one has rewritten.
  return { pages, sequence, size: source.count, trail: trail && { ...trail, pages: rewritten }, isComparison: !written }
}

/** The pages that may have changed, ascending: those that were written or freed, and all beyond the known size. */
const candidates = (source: ClientPages, written: readonly number[], knownSize: number): Uint32Array => {
  const known = Math.min(knownSize, source.count)
  const old = [...new Set(written.flatMap((page) => [page, ...source.freedBy(page)]))].filter((page) => page <= known)
  const length = old.length + source.count - known
  return Uint32Array.from({ length }, (_, at) => old[at] ?? known + 1 + at - old.length).sort()
}

const checkRoom = ({ path, maxBytes }: CaptureJob['to'], bytes: number): void => {
  if (bytes > maxBytes) throw new ViewFailure('size', `more than ${maxBytes} bytes`)
  const { bavail, bsize } = statfsSync(path)
  if (bavail * bsize < RESERVE_BYTES) throw new ViewFailure('disk', 'ENOSPC')
}
