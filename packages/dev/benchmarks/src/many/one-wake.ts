import { createHttpHelper, type HttpHelper } from '@dbcluster/testkit'
import { Samples, timed } from '../samples.js'
import { DATABASE } from '../throughput/clusters.js'
import type { ManyFleet } from './many-fleet.js'

const WAKES_PER_RUN = 3
/** A read alone does not wake a database. */
const TOUCH = 'UPDATE users SET name = name WHERE id = 1 RETURNING id, name'

/** The median time of a write that wakes one database, in milliseconds. All databases sleep afterwards. */
export const oneWakeMs = async (fleet: ManyFleet): Promise<number> => {
  const { ours } = await fleet.asleep(1)
  const [http, wakes] = [createHttpHelper(() => ours.nodes[0]?.url ?? '', ours.key), new Samples()]
  while (wakes.count < WAKES_PER_RUN * fleet.config.runs) {
    await timed(wakes, () => wake(http))
    fleet.noteWoken([DATABASE])
    await fleet.asleep(0)
  }
  return wakes.percentile(0.5)
}

const wake = async (http: HttpHelper): Promise<void> => {
  const { status, text, body, headers } = await http.post('exec', { database: DATABASE, sql: TOUCH })
  const hasWoken = headers.get('server-timing')?.includes('wake;dur=')
  const { rows } = (body ?? {}) as { readonly rows?: readonly unknown[] }
  if (status !== 200 || rows?.length !== 1 || !hasWoken) throw new Error(`no wake-up: ${status} ${text}`)
}
