import { setTimeout as pause } from 'node:timers/promises'
import { progress } from '../many/progress.js'
import { reasonOf } from '../reason.js'
import type { Run } from './run.js'

const SHOW_EVERY_MS = 15_000
const POLL_MS = { least: 250, most: 5_000, shareOfWait: 0.05 }

/** Polls until nothing is left, or the command must stop. It shows the number meanwhile. */
export const untilNone = async ({ signal }: Run, what: string, countLeft: () => Promise<number>): Promise<void> => {
  const sinceMs = performance.now()
  for (let shownMs = sinceMs; ; ) {
    const left = await countLeft().catch(reasonOf)
    if (typeof left === 'number' && left <= 0) return
    if (performance.now() - shownMs >= SHOW_EVERY_MS) {
      progress(`  ${what}: ${left}`)
      shownMs = performance.now()
    }
    const pauseMs = Math.max(POLL_MS.least, POLL_MS.shareOfWait * (performance.now() - sinceMs))
    await pause(Math.min(pauseMs, POLL_MS.most), undefined, { signal })
  }
}

/** Requests of one kind, one after the other. */
export interface Load {
  readonly title: string
  readonly pauseMs: number
  /** It is called again with the same number after an error. */
  send(number: number): Promise<unknown>
}

/** Does the work while the loads run, and notes how their requests fared. */
export const underLoad = async (run: Run, loads: readonly Load[], work: () => Promise<void>): Promise<void> => {
  const ending = new AbortController()
  const running = loads.map((load) => repeat(run, load, ending.signal))
  try {
    await work()
  } finally {
    ending.abort()
    await Promise.all(running)
  }
}

const repeat = async ({ journal, signal }: Run, { title, pauseMs, send }: Load, ended: AbortSignal): Promise<void> => {
  let [count, longestMs] = [0, 0]
  for (let hasFailed = false; hasFailed ? !signal.aborted : !ended.aborted; await pause(pauseMs)) {
    const sinceMs = performance.now()
    try {
      await send(count)
      count += 1
      hasFailed = false
    } catch (error) {
      journal.fail(title, error)
      if (hasFailed && ended.aborted) break
      hasFailed = true
    }
    longestMs = Math.max(longestMs, performance.now() - sinceMs)
  }
  journal.note(title, `${count}, the longest ${longestMs.toFixed(0)} ms`)
}

export const secondsSince = (sinceMs: number): string => `${((performance.now() - sinceMs) / 1_000).toFixed(1)} s`
