import { randomUUID } from 'node:crypto'
import { setTimeout as pause } from 'node:timers/promises'
import type { Entry } from '@dbcluster/shared-log'
import type { DatabaseComponents } from '../components.js'
import { decodeEntry } from './codec.js'
import { INSERT } from './log-database.js'
import type { OpenLog } from './open-log.js'
import type { SleeperHost } from './sleeper-host.js'

/** The log's rqlited may be starting, or writing its Raft log. */
const ATTEMPTS = { max: 5, pauseMs: 1_000 } as const
const READ_BYTES = 4 * 1024 * 1024

const LAST = 'SELECT max(number) FROM entries'

interface Components extends Pick<DatabaseComponents, 'logger' | 'reader' | 'replicas'> {
  readonly sleepers: SleeperHost
}

/**
 * Gives the survivor of a recovery all its deltas that this node has stored of the log, committed or not. The log may have no leader.
 * Never rejects: a damaged log must not keep an operator from the rows that are left.
 */
export const salvage = async (components: Components, log: OpenLog, name: string): Promise<void> => {
  const take = (entries: readonly Entry[]): Promise<void> =>
    components.sleepers.append(entries.flatMap(({ deltas }) => deltas.filter((delta) => delta.name === name)))
  for (let attempt = 1; ; attempt += 1)
    try {
      return await readStored(components, log, take)
    } catch (error) {
      if (attempt === ATTEMPTS.max)
        return components.logger.error('A recovered database may lack writes, because its shared log cannot be read', {
          database: name,
          error: String(error),
        })
      await pause(ATTEMPTS.pauseMs)
    }
}

const readStored = (
  { reader, replicas }: Components,
  { database, stored: { progress } }: OpenLog,
  take: (entries: readonly Entry[]) => Promise<void>,
): Promise<void> => {
  let last = 0
  return replicas.logs.readStored(database.name, {
    onSnapshot: async (path) => {
      const file = { path, run: randomUUID(), isImmutable: true }
      last = reader.hiddenRows(file, LAST)[0]?.[0] ?? 0
      for (let after = progress?.hasMissed === false ? progress.number : 0; after < last; ) {
        const entries = await database.read(after, READ_BYTES, file)
        await take(entries)
        after = entries.at(-1)?.number ?? last
      }
    },
    onCommand: async ({ statements }) => {
      const [number, body] = Object.values(statements.find(({ sql }) => sql === INSERT)?.args ?? [])
      // The log refuses any other number (S1).
      if (number !== last + 1) return
      const entry = decodeEntry(String(body))
      if (entry === undefined) throw new Error(`the entry ${number} is damaged`)
      last = entry.number
      await take([entry])
    },
  })
}
