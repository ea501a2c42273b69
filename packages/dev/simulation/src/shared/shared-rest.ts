import type { Stage } from '../scenario.js'
import { readAgain } from '../settle.js'
import type { ModelLog } from './model-log.js'
import type { SharedWorld } from './shared-world.js'

/** The time within which all logs come to rest. It covers the pauses after failed starts and repairs. */
const REST_WITHIN_MS = 120_000

/**
 * Ends all faults. Without any query, each log must then come to rest: trimmed, asleep, without marks, and with no replica behind.
 * Afterwards each register is read, asleep and again after a wake.
 */
export const comeToRest = ({ world, faults, registers }: Stage, shared: SharedWorld): void => {
  faults.mend()
  Object.assign(shared, { unrest: 0, isStoreDown: false })
  world.runUntil(() => registers.open === 0, 15_000)
  const untilMs = world.nowMs + REST_WITHIN_MS
  while (world.nowMs < untilMs && restlessness(shared) !== undefined) {
    for (const log of shared.logs) if (!log.isLost && !hasDatabase(shared, log)) shared.lose(log)
    world.run(1_000)
  }
  const why = restlessness(shared)
  if (why !== undefined) world.monitor.fail('liveness log', `${REST_WITHIN_MS} ms after everything works again, ${why}`)
  readAgain(world, registers)
  shared.wakeShare = 1
  for (const name of registers.lastAskedMs.keys()) registers.query(name, 'write')
  readAgain(world, registers)
}

/** Whether any node has a replica with the voters of this log, or knows such a database. */
const hasDatabase = (shared: SharedWorld, log: ModelLog): boolean =>
  shared.world.nodes.some(({ machine, core }) =>
    machine.directories().some((name) => {
      const directory = machine.directory(name)
      const asleep = directory?.stopRecord && core?.ownSleep(name, directory.stopRecord)?.voters
      return shared.logsOf(asleep ?? directory?.log.voters.map(({ id }) => id).sort() ?? []).includes(log)
    }),
  )

const restlessness = (shared: SharedWorld): string | undefined => {
  for (const log of shared.logs) {
    const members = log.members.map(({ node }) => node).filter((node) => log.memberOf(node))
    // Such a log waits for an operator, like its databases.
    if (members.length <= log.members.length / 2 && !log.isLost) continue
    const busy = members.find(
      (node) => shared.diskOf(node).marks.has(log.id) || !shared.shellOf(node)?.core.isIdle(log.id),
    )
    if (busy !== undefined) return `${busy.peerId} has a mark or work for the log ${log.id}`
    if (log.isAwake) return `the log ${log.id} is awake`
    if (!log.isLost && log.keptAt(log.entries.length).some(({ deltas }) => deltas.length > 0))
      return `the log ${log.id} keeps deltas`
  }
  for (const { delta, entry } of shared.ledger.standing)
    for (const node of shared.world.nodes) {
      const sleeper = shared.shellOf(node)?.sleepers.sleeperOf(delta.name)
      if (sleeper?.sleep === delta.sleep && !shared.diskOf(node).keeps(sleeper.directory, entry))
        return `${delta.name} on ${node.peerId} lacks its entry ${entry.index}`
    }
  return undefined
}
