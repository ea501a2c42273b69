import { counted } from '../words.js'
import type { Condition } from './condition.js'

const MINUTE_MS = 60_000
const FREE_SHARE_MIN = 0.1
const NEXT_STEP =
  'Raise `database.max_databases`, add nodes, or delete databases. `dbcluster capacity` shows what the machines can hold.'

/** Creations fail. One full node among many is not enough for that. */
export const NETWORK_FULL: Condition = {
  name: 'DbclusterNetworkFull',
  severity: 'critical',
  threshold: 0,
  forMs: MINUTE_MS,
  appStep: 'Existing databases keep working. Delete some, or contact the operator of the network.',
  find: ({ room }) => {
    if (room?.databases !== 0) return []
    const summary = 'No database can be created: too many nodes have reached `database.max_databases`.'
    return [{ headline: 'there is no room for new databases', summary, nextStep: NEXT_STEP }]
  },
  isHidden: ({ room }) => room === undefined,
  ended: () => 'There is room for new databases again.',
}

/** The warning before {@link NETWORK_FULL}. */
export const NETWORK_ALMOST_FULL: Condition = {
  name: 'DbclusterNetworkAlmostFull',
  severity: 'warning',
  threshold: FREE_SHARE_MIN,
  forMs: 5 * MINUTE_MS,
  find: ({ room }) => {
    if (room === undefined || room.databases === 0 || room.share > FREE_SHARE_MIN) return []
    const summary = `\`database.max_databases\` leaves room for ${counted(room.databases, 'more database')}.`
    return [{ headline: 'the network is almost full', summary, nextStep: NEXT_STEP }]
  },
  isHidden: ({ room }) => room === undefined || room.databases === 0,
  ended: () => 'The network has enough room for new databases again.',
}
