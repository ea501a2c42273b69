import type { SharedLogRequest } from '@dbcluster/protocol'
import type { DatabaseComponents } from '../components.js'
import { notLeader } from '../failures.js'
import type { Answers } from './log-peers.js'
import type { OpenLog } from './open-log.js'
import type { SleeperHost, Stand } from './sleeper-host.js'

/** A response has about so many bytes of entries, and at least one entry. */
const ENTRIES_BYTES = 1024 * 1024

interface Components extends Pick<DatabaseComponents, 'replicas'> {
  readonly sleepers: SleeperHost
  byId(id: string): OpenLog | undefined
  /** Whether this node appends no more deltas of a lost log. */
  hasStopped(id: string): boolean
}

/** Answers another node of a shared log. @throws DbClusterError `NOT_LEADER`, `CONFLICT`; why a file was not read */
export const answerPeer = async (
  components: Components,
  request: SharedLogRequest,
): Promise<Answers[keyof Answers]> => {
  const { replicas, sleepers, byId, hasStopped } = components
  const standing = (id: string): OpenLog => {
    const log = byId(id)
    if (log === undefined || log.isLost) throw notLeader(id)
    return log
  }
  switch (request.type) {
    case 'end':
      return standing(request.log).database.provenEnd()
    case 'entries': {
      const entries = await standing(request.log).database.read(request.after, ENTRIES_BYTES)
      // The name may belong to the next log by now.
      return standing(request.log) && entries
    }
    case 'compare': {
      const { log, names, isFinal } = request
      if (isFinal && !hasStopped(log)) throw notLeader(log)
      const [readsFiles, stands] = [isFinal || byId(log)?.stored.unknown !== undefined, [] as (Stand | null)[]]
      for (const name of names) stands.push((await sleepers.standOf(name, readsFiles)) ?? null)
      return stands
    }
    case 'offer':
      return (await sleepers.offer(request.name, request.to)) ?? null
    case 'piece':
      return replicas.sleepers.readOffer(request.id, request.offset)
  }
}
