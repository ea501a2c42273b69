import type { WrittenSleepers } from '../../schedule/written-sleepers.js'
import type { HistoryComponents } from './components.js'

type Logs = HistoryComponents['logs']

/** A follower reads how its log stands at most once in this time. It needs that only to notice a writer that stores nothing. */
const FOLLOW_MS = 15_000

/** Gives the logs of written sleepers the roles of an awake database. Without a writer, a replica counts as asleep, so any node may store it. */
export const withWrittenSleepers = (logs: Logs, written: WrittenSleepers): Logs => ({
  hold: (database, afterIndex) => logs.hold(database, afterIndex),
  idleStamp: (database) => logs.idleStamp(database) ?? stampOf(database, written),
  read: async (database, range) => {
    const writer = written.writtenAtMs(database) === undefined ? undefined : written.writes.writerOf(database)
    if (writer === undefined) return logs.read(database, range)
    const isLeader = writer === 'here' && (await written.writes.confirmWriter(database))
    const read = await logs.read(database, range)
    return read?.isAsleep && (isLeader || writer === 'elsewhere') ? { ...read, isAsleep: false, isLeader } : read
  },
})

const stampOf = (database: string, written: WrittenSleepers): string | undefined => {
  const atMs = written.writtenAtMs(database)
  const lastIndex = atMs === undefined ? undefined : written.writes.lastIndexOf(database)
  if (atMs === undefined || lastIndex === undefined) return undefined
  const writer = written.writes.writerOf(database)
  return `${writer} ${writer === 'elsewhere' ? Math.floor(atMs / FOLLOW_MS) : lastIndex}`
}
