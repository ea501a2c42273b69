import type { CapacityResult } from '@dbcluster/protocol'
import { counted } from '../words.js'
import { type CapacityFacts, countOf } from './report.js'

/** Whether each database keeps a majority after the loss of any one zone. Undefined unless the nodes that answered are in several. */
export const zoneLoss = ({ reports, databases }: CapacityFacts): CapacityResult['zone_loss'] => {
  const zones = [...new Set([...reports.values()].map(({ zone }) => zone))].sort()
  if (zones.length < 2) return undefined
  const losses = zones.map((zone) => {
    const outlives = (peerId: string): boolean => reports.has(peerId) && reports.get(peerId)?.zone !== zone
    return {
      zone,
      stopped: countOf(databases.filter(({ holders }) => 2 * holders.filter(outlives).length <= holders.length)),
    }
  })
  const { zone, stopped } = losses.reduce((worst, loss) => (loss.stopped > worst.stopped ? loss : worst))
  if (stopped === 0)
    return { survives: true, summary: `The loss of one of the ${zones.length} zones stops no database.` }
  const lost = zone === undefined ? 'the nodes without a zone are' : `the zone ${zone} is`
  const advice = 'A database needs replicas on running nodes in three zones to survive the loss of one.'
  return {
    survives: false,
    summary: `If ${lost} lost, ${counted(stopped, 'database')} will have no majority and stop. ${advice}`,
  }
}
