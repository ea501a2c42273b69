import { statSync } from 'node:fs'
import type { LogRange, ReplicaLogRead } from '../../history/replica-logs.js'
import { raftLogFile } from '../../internals/raft-log.js'
import type { Hosted } from '../hosted.js'

/** Repeats the last read of an idle replica's log, if that found nothing new. */
export class IdleReads {
  readonly #last = new WeakMap<Hosted, { readonly stamp: string; readonly read: ReplicaLogRead }>()

  async get(
    hosted: Hosted,
    range: LogRange,
    read: () => Promise<ReplicaLogRead | undefined>,
  ): Promise<ReplicaLogRead | undefined> {
    const idle = idleStampOf(hosted)
    const [stamp, last] = [idle && `${range.afterIndex} ${idle}`, this.#last.get(hosted)]
    if (stamp !== undefined && stamp === last?.stamp) return last.read
    const result = await read()
    if (stamp !== undefined && result?.entries.length === 0) this.#last.set(hosted, { stamp, read: result })
    else this.#last.delete(hosted)
    return result
  }
}

/** Undefined unless the replica rests. A follower learns of a write late, so the file's time counts too: it is seconds old at a rest. */
export const idleStampOf = ({ watched, process, spec }: Hosted): string | undefined => {
  const view = watched?.rests === true ? watched.view : undefined
  const file = view && statSync(raftLogFile(spec.directory), { throwIfNoEntry: false })
  return view && file && `${process.state.launches} ${view.term} ${view.lastLogIndex} ${file.mtimeMs}`
}
