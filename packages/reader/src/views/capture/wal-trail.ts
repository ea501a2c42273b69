import { statSync } from 'node:fs'
import { readFrame, type Wal, type WalFrame, withWal } from '@dbcluster/base'
import type { Mark, MarkedPages } from '../marked-pages.js'

/** Beyond so many frames or pages, a trail ends. Comparing the whole file costs little more then. */
const LENGTH_MAX = 20_000

/** The pages that commits have written since a capture. SQLite counts its commits, which shows whether the trail has all of them. */
export interface WalTrail {
  /** The main file at the capture: which one it was, and the stamp of its content. */
  readonly identity: string
  readonly stamp: string
  /** How far the write-ahead log was read. */
  readonly salts: string
  readonly frames: number
  readonly commits: number
  readonly pages: readonly number[]
  /** Such a trail is not followed. The frames of a sleeper stay until a fold, which changes the stamp. */
  readonly isOfSleeper?: boolean
}

/** Begins a trail at a mark. Undefined if the log may still have frames from before the mark, which would be counted twice. */
export const beginTrail = (path: string, { stamp, log, isOfSleeper }: Mark): WalTrail | undefined => {
  const { salts, frames, commits } = log
  if (isOfSleeper) return { identity: '', stamp, salts, frames, commits, pages: [], isOfSleeper }
  if (frames === 0 && (statSync(`${path}-wal`, { throwIfNoEntry: false })?.size ?? 0) > 0) return undefined
  return { identity: identityOf(path), stamp, salts, frames, commits, pages: [] }
}

/** The pages that were written between the beginning of a trail and a mark. Undefined if a checkpoint has taken unread frames. */
export const pagesSince = (path: string, trail: WalTrail, marked: MarkedPages): readonly number[] | undefined => {
  const { stamp, log, isOfSleeper } = marked.mark
  if (isOfSleeper || trail.isOfSleeper) {
    const isSameLog = trail.frames === 0 || (trail.salts === log.salts && trail.frames <= log.frames)
    if (stamp !== trail.stamp || !isSameLog) return undefined
    const newest = [...(marked.pages.sleeperFrames?.newest ?? [])]
    return [...trail.pages, ...newest.flatMap(([page, frame]) => (frame < trail.frames ? [] : [page]))]
  }
  // A new file counts its commits from 0 too.
  if (identityOf(path) !== trail.identity || (stamp !== trail.stamp && trail.commits === 0)) return undefined
  const followed = followWal(path, trail, log.frames)
  return followed?.commits === log.commits ? followed.pages : undefined
}

/**
 * Adds the new commits of the write-ahead log to a trail. Any process may call it, because SQLite has no locks on that file.
 * @returns undefined if the trail has become too long, or the log cannot be read
 */
export const followWal = (
  path: string,
  trail: WalTrail,
  framesMax = Number.POSITIVE_INFINITY,
): WalTrail | undefined => {
  if (trail.isOfSleeper) return trail
  try {
    return withWal(`${path}-wal`, (wal) => follow(wal, trail, framesMax))
  } catch {
    return undefined
  }
}

const follow = (wal: Wal, trail: WalTrail, framesMax: number): WalTrail | undefined => {
  const frameAt = (at: number): WalFrame | undefined => {
    const frame = readFrame(wal, at)
    return frame?.isLeftOver === false ? frame : undefined
  }
  const first = wal.salts === trail.salts ? trail.frames : 0
  let frames = first
  for (let at = first; at < framesMax; at += 1) {
    const frame = frameAt(at)
    if (frame === undefined) break
    if (trail.pages.length + at - first > LENGTH_MAX) return undefined
    if (frame.pagesAfterCommit > 0) frames = at + 1
  }
  if (frames === first) return trail
  // Only frames before a commit are final. The first pass may have seen those of a transaction that was rolled back.
  const pages = new Set(trail.pages)
  let { commits } = trail
  for (let at = first; at < frames; at += 1) {
    const frame = frameAt(at)
    if (frame === undefined) return trail
    pages.add(frame.page)
    if (frame.pagesAfterCommit > 0) commits += 1
  }
  return { ...trail, salts: wal.salts, frames, commits, pages: [...pages] }
}

const identityOf = (path: string): string => {
  const file = statSync(path, { throwIfNoEntry: false })
  return `${file?.ino} ${file?.birthtimeMs}`
}
