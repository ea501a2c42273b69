import { setTimeout as pause } from 'node:timers/promises'
import type { RqliteClient } from '../client/rqlite-client.js'
import type { RaftView } from '../internals/raft-view.js'

/** An rqlited of this machine that takes longer to tell of itself counts as not answering. */
export const VIEW_LIMIT_MS = 2_000

/** How a replica sees its Raft; undefined when it doesn't answer. */
export const viewOf = (client: RqliteClient): Promise<RaftView | undefined> =>
  client.status({ timeoutMs: VIEW_LIMIT_MS }).catch(() => undefined)

const APPLIED_LIMIT_MS = 1_000
const LOOK_MS = 20

/** Waits until a replica has applied this entry, or has had its time. */
export const untilApplied = async (client: RqliteClient, index: number): Promise<void> => {
  for (let waitedMs = 0; waitedMs < APPLIED_LIMIT_MS; waitedMs += LOOK_MS) {
    const view = index === 0 ? undefined : await viewOf(client)
    if (view === undefined || view.appliedIndex >= index) return
    await pause(LOOK_MS)
  }
}
