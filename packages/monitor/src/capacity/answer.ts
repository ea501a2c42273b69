import { effectiveReplicas, wantedReplicas } from '@dbcluster/metadata'
import type { DatabaseRecord } from '@dbcluster/protocol'
import { Type } from '@sinclair/typebox'
import type { Answers } from '../answers.js'
import type { Reports } from '../reports.js'
import { calculateCapacity } from './calculate.js'
import type { CapacityReport, CapacitySettings } from './report.js'

/** What the answer needs of a node. */
export interface CapacityComponents {
  readonly reports: Pick<Reports, 'define'>
  /** This node's own report. */
  readonly measure: () => Promise<CapacityReport>
  /** All databases of the network. */
  readonly databases: () => readonly DatabaseRecord[]
  /** How many databases one of those records stands for. */
  readonly countLike: (record: DatabaseRecord) => number
  readonly nowMs: () => number
}

/** Answers the operation `capacity` from the reports of all members, and gives them this node's report. */
export const answerCapacity = (settings: CapacitySettings, components: CapacityComponents): Answers<'capacity'> => {
  const request = Type.Object({}, { additionalProperties: false })
  const gather = components.reports.define({ name: 'capacity', request, make: components.measure })
  return {
    capacity: async ({ wish }) => {
      const gathered = await gather({})
      const databases = components.databases().map((record) => ({
        holders: effectiveReplicas(record).map(({ peerId }) => peerId),
        wanted: wantedReplicas(record),
        count: components.countLike(record),
      }))
      return calculateCapacity({ ...gathered, databases, settings, nowMs: components.nowMs() }, wish)
    },
  }
}
