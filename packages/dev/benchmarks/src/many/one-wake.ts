import { createHttpHelper } from '@dbcluster/testkit'
import { wake } from '../bench-wake.js'
import { Samples, timed } from '../samples.js'
import { DATABASE } from '../throughput/clusters.js'
import type { ManyFleet } from './many-fleet.js'

const WAKES_PER_RUN = 3

/** The median time of a write that wakes one database, in milliseconds. All databases sleep afterwards. */
export const oneWakeMs = async (fleet: ManyFleet): Promise<number> => {
  const { ours } = await fleet.asleep(1)
  const [http, wakes] = [createHttpHelper(() => ours.nodes[0]?.url ?? '', ours.key), new Samples()]
  while (wakes.count < WAKES_PER_RUN * fleet.config.runs) {
    await timed(wakes, () => wake({ http }))
    fleet.noteWoken([DATABASE])
    await fleet.asleep(0)
  }
  return wakes.percentile(0.5)
}
