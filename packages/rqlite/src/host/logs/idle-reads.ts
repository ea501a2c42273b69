import { statSync } from 'node:fs'
import type { LogRange, ReplicaLogRead } from '../../history/replica-logs.js'
import { raftLogFile } from '../../internals/raft-log.js'
import type { Hosted } from '../hosted.js'

/** Repeats the last read of an idle replica's log, if that found nothing new. The history asks each awake replica every few seconds. */
export class IdleReads {
  readonly #last = new WeakMap<Hosted, { readonly stamp: string; readonly read: ReplicaLogRead }>()

  async get(
    hosted: Hosted,
    range: LogRange,
    read: () => Promise<ReplicaLogRead | undefined>,
  ): Promise<ReplicaLogRead | undefined> {
    const [stamp, last] = [stampOf(hosted, range), this.#last.get(hosted)]
    if (stamp !== undefined && stamp === last?.stamp) return last.read
    const result = await read()
    if (stamp !== undefined && result?.entries.length === 0) this.#last.set(hosted, { stamp, read: result })
    else this.#last.delete(hosted)
    return result
  }
}

/** Undefined unless the replica rests. A follower learns of a write late, so the file's time counts too: it is seconds old at a rest. */
const stampOf = ({ watched, process, spec }: Hosted, { afterIndex }: LogRange): string | undefined => {
  const view = watched?.rests === true ? watched.view : undefined
  const file = view && statSync(raftLogFile(spec.directory), { throwIfNoEntry: false })
  return view && file && `${afterIndex} ${process.state.launches} ${view.term} ${view.lastLogIndex} ${file.mtimeMs}`
}
