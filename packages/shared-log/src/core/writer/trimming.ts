import type { MessageOf } from '../events.js'

type Report = Pick<MessageOf<'report'>, 'synced' | 'lacks'>

/**
 * The last entry up to which each delta is on the disks of a majority (S9). That majority may differ from one database to the next,
 * so a bad file on each node does not stop the log.
 */
export const settledBy = (reports: readonly Report[], majority: number): number => {
  const ofMajority = (heldBy: (report: Report) => number): number =>
    reports.map(heldBy).sort((a, b) => b - a)[majority - 1] ?? 0
  const heldOf = (name: string, { synced, lacks }: Report): number =>
    Math.min(synced, ...lacks.filter((lack) => lack.name === name).map(({ from }) => from - 1))
  const names = new Set(reports.flatMap(({ lacks }) => lacks.map(({ name }) => name)))
  const ofEach = [...names].map((name) => ofMajority((report) => heldOf(name, report)))
  return Math.min(
    ofMajority(({ synced }) => synced),
    ...ofEach,
  )
}

/** The last entry that all voters have read and synced. */
export const syncedByAll = (reports: readonly Report[], voters: number): number =>
  reports.length < voters ? 0 : Math.min(...reports.map(({ synced }) => synced))
