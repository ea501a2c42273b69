import { folderIndexOf, lastWriteOf, SEGMENT_MAX_BYTES, type SegmentName, timelineFolderOf } from '../segment-name.js'

/** Segments of one timeline that follow each other. A merge makes one segment of them, which has this name. */
export interface Run<T> {
  readonly name: SegmentName
  readonly parts: T
}

/** Joins the segments of a series to runs. */
export class Runs<T> {
  readonly all: Run<T>[] = []
  /** By timeline: where its last run is in `all`. */
  readonly #last = new Map<string, number>()
  readonly #join: (earlier: T, later: T) => T

  constructor(join: (earlier: T, later: T) => T) {
    this.#join = join
  }

  add(name: SegmentName, parts: T): void {
    const timeline = timelineFolderOf(name.timeline)
    const at = this.#last.get(timeline) ?? -1
    const run = this.all[at]
    if (run !== undefined && continues(run.name, name))
      this.all[at] = { name: joined(run.name, name), parts: this.#join(run.parts, parts) }
    else this.#last.set(timeline, this.all.push({ name, parts }) - 1)
  }
}

/** A run ends at the border of a folder, because a reader looks back by only one folder. */
const continues = (run: SegmentName, next: SegmentName): boolean =>
  next.first === run.last + 1 &&
  folderIndexOf(next.first) === folderIndexOf(run.first) &&
  run.bytes + next.bytes <= SEGMENT_MAX_BYTES

const joined = (run: SegmentName, next: SegmentName): SegmentName => ({
  ...next,
  first: run.first,
  writes: run.writes + next.writes,
  bytes: run.bytes + next.bytes,
  lastWrite: next.writes > 0 ? next.lastWrite : lastWriteOf(run),
})
