import { settingsOf } from '@dbcluster/metadata'
import type { CoreContext } from '../context.js'
import type { Replica } from './replica.js'

/** A wake verifies the file, and rqlite 8 rewrites it. From this size on, that could take more than 8 s. */
const STAYS_AWAKE_MIB = 256

/**
 * Why a database is too large to fall asleep by the node's `hibernation_timeout`; undefined if it is not. It still sleeps on request,
 * by a timeout of its own, and when its place is needed.
 */
export const tooLargeToSleep = (
  context: CoreContext,
  { saved, watch: { dataBytes = 0 } }: Replica,
): string | undefined => {
  if (dataBytes < STAYS_AWAKE_MIB * 1024 * 1024) return undefined
  if (settingsOf(context.usable(saved.name)).hibernationTimeoutMs !== undefined) return undefined
  return `it has more than ${STAYS_AWAKE_MIB} MiB, so a wake would take too long`
}
