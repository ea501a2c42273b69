import { DATABASE_HEADER } from './file-format.js'
import { commonPage, pageChecksum } from './page-checksums.js'

/** What one write has changed in a database file. A page beyond the file's old end had only zeros before. */
export interface FileChanges {
  /** The size of the database afterwards. */
  readonly pages: number
  /** In the order of their pages. */
  readonly changed: readonly PageChange[]
}

/** What one write has changed in a page. */
export interface PageChange {
  /** Pages count from 1. */
  readonly page: number
  /** The `pageChecksum` afterwards. */
  readonly checksum: number
  readonly ranges: readonly (readonly [at: number, bytes: Uint8Array])[]
}

/** A range includes so many equal bytes between two differences, because another range would take more room. */
const GAP_MAX_BYTES = 8

/** Compares two states of a page, without the fields of the header in which replicas differ. @returns undefined if they are equal */
export const diffPage = (page: number, before: Uint8Array, after: Uint8Array): PageChange | undefined => {
  const [old, now] = [commonPage(page, before), commonPage(page, after)]
  const ranges: [number, Uint8Array][] = []
  const [oldWords, words] = [old, now].map((one) => new DataView(one.buffer, one.byteOffset, one.length)) as [
    DataView,
    DataView,
  ]
  for (let first = 0; first < now.length; first += 1) {
    // Most of a page is equal, and this passes it four times as fast.
    while (first + 4 < now.length && oldWords.getInt32(first, true) === words.getInt32(first, true)) first += 4
    if (old[first] === now[first]) continue
    let last = first
    for (let at = first + 1; at < now.length && at <= last + GAP_MAX_BYTES + 1; at += 1)
      if (old[at] !== now[at]) last = at
    ranges.push([first, new Uint8Array(now.subarray(first, last + 1))])
    first = last
  }
  return ranges.length === 0 ? undefined : { page, checksum: pageChecksum(page, after), ranges }
}

/**
 * Applies a change to a page, in place. The header keeps this replica's own fields.
 * @returns false if the result lacks the checksum, because the page had other bytes before. `content` is then useless
 */
export const patchPage = (content: Uint8Array, { page, checksum, ranges }: PageChange): boolean => {
  const { bytes, changeCounterAt, validForAt } = DATABASE_HEADER
  const header = page === 1 ? new Uint8Array(content.subarray(0, bytes)) : undefined
  for (const [at, range] of ranges) {
    if (at + range.length > content.length) return false
    content.set(range, at)
  }
  if (header !== undefined) {
    content.set(header.subarray(changeCounterAt, changeCounterAt + 4), changeCounterAt)
    content.set(header.subarray(validForAt), validForAt)
  }
  return pageChecksum(page, content) === checksum
}
