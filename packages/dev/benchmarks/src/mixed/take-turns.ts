import { setTimeout as pause } from 'node:timers/promises'
import { progress } from '../many/progress.js'
import { describeTurn } from '../many/rates.js'
import { STALL_MS, within } from '../many/within.js'
import { median } from '../throughput/comparison.js'
import type { Turn } from '../throughput/load.js'
import { type LoadProcess, startLoadProcess } from '../throughput/load-process.js'
import { countsSince } from './counts.js'
import { whileProfiled } from './profiling.js'
import { FIGURES, type FigureName } from './rows.js'
import type { CountedTurn, Run } from './run.js'
import type { Side } from './sides.js'

/** The requests that all sides of a comparison get. */
export type Load = Pick<Turn, 'workload' | 'connections'>

/** Before each turn, so that the side before has paused its leaders. */
const REST_MS = 1_000
/** Go is compiled beforehand, so bare rqlited only has to open its connections. */
const BARE_WARM_UP_SECONDS = 2

/**
 * Warms up each needed side, lets the sides take turns, and records their rates. A failed request, a wrong answer, or rows that do not
 * match the acknowledged inserts fail the comparison.
 */
export const takeTurns = (
  run: Run,
  load: Load,
  sides: { readonly [K in FigureName]?: Side | undefined },
): Promise<void> => {
  const names = (Object.keys(sides) as FigureName[]).filter((name) => run.needs(name))
  return run.attempt(names, async () => {
    const { rounds, seconds, warmUpSeconds } = run.plan
    using sender = startLoadProcess()
    const all = []
    for (const name of names) {
      const side = sides[name]
      if (side === undefined) continue
      const rows = await side.countRows()
      const seconds = side.kind === 'bare' ? BARE_WARM_UP_SECONDS : warmUpSeconds
      const warmUp = await runTurn(sender, side, { ...load, seconds, isProfiled: false })
      progress(`${FIGURES[name]}, warm-up: ${describeTurn(warmUp)}`)
      all.push({ name, side, rowsBefore: rows + warmUp.inserted, turns: [] as CountedTurn[] })
    }
    for (let round = 1; round <= rounds; round += 1) {
      for (const { name, side, turns } of all) {
        await pause(REST_MS)
        const isProfiled = run.profile !== undefined && side.kind === 'ours'
        const turn = await runTurn(sender, side, { ...load, seconds, isProfiled })
        progress(`${FIGURES[name]}, round ${round}: ${describeTurn(turn)}`)
        turns.push(turn)
      }
    }
    for (const { name, side, rowsBefore, turns } of all) {
      const [expected, rows] = [turns.reduce((sum, { inserted }) => sum + inserted, rowsBefore), await side.countRows()]
      if (rows !== expected) throw new Error(`${FIGURES[name]}: ${expected} acknowledged inserts, but ${rows} rows`)
      run.figures[name] = { value: median(turns.map(({ perSecond }) => perSecond)), turns }
    }
  })
}

const runTurn = async (
  sender: LoadProcess,
  side: Side,
  { isProfiled, ...load }: Load & { readonly seconds: number; readonly isProfiled: boolean },
): Promise<CountedTurn> => {
  const location = await side.locate()
  const { node = [], serving = [] } = location.processes
  const profiled = isProfiled ? [...node, ...serving] : []
  const before = await side.counts?.()
  const sending = whileProfiled(profiled, () => sender.run({ ...load, ...location }))
  const report = await within('a turn', sending, STALL_MS + load.seconds * 1_000)
  const after = await side.counts?.()
  return { ...report, ...(before && after && { counts: countsSince(before, after) }) }
}
