import type { CoordinatorEffect, CoordinatorEvent, LocalReplica } from '@dbcluster/coordinator'
import type { NodeMessage } from '@dbcluster/protocol'
import type { Sabotage, SabotagedNode } from './sabotage.js'

const savedOf = ({ core }: SabotagedNode, name: string): LocalReplica | undefined =>
  core?.parts.replicas.get(name)?.saved

const changeEffects = (
  change: (node: SabotagedNode, effect: CoordinatorEffect) => CoordinatorEffect | undefined,
): Sabotage => ({ effects: (node, effects) => effects.map((effect) => change(node, effect) ?? effect) })

const changeMessages = (change: (node: SabotagedNode, message: NodeMessage) => NodeMessage | undefined): Sabotage => ({
  events: (node, event) => [
    event.type === 'messageReceived' ? { ...event, message: change(node, event.message) ?? event.message } : event,
  ],
})

/** A node responds to some messages without its core. */
const respondInstead = (respond: (node: SabotagedNode, message: NodeMessage) => NodeMessage | undefined): Sabotage => {
  const responses: CoordinatorEffect[] = []
  return {
    events: (node, event): readonly CoordinatorEvent[] => {
      const message = event.type === 'messageReceived' ? respond(node, event.message) : undefined
      if (event.type !== 'messageReceived' || message === undefined) return [event]
      responses.push({ type: 'send', to: event.from, message })
      return [{ type: 'ticked' }]
    },
    effects: (_node, effects) => [...effects, ...responses.splice(0)],
  }
}

const confirmSleep = (applies: (saved: LocalReplica) => boolean): Sabotage =>
  respondInstead((node, message) => {
    if (message.type !== 'DATABASE_SLEEP_ASK') return undefined
    const { name, clusterId, run, question, lastIndex } = message
    const saved = savedOf(node, name)
    if (!saved?.asleep || saved.stopped?.lastIndex !== lastIndex || !applies(saved)) return undefined
    return { type: 'DATABASE_SLEEP_TOLD', name, clusterId, run, question, raftId: saved.assignment.raftId, vote: true }
  })

/** Each takes out one rule of copies, which the coordinator's SPEC.md numbers. `copy-splits` must then find two majorities or a stale read. */
export const COPY_FAULTS: Readonly<Record<string, Sabotage>> = {
  'K1: a replica takes part in a copy although its log is longer': changeMessages((node, message) => {
    const stopped = 'newcomer' in message ? savedOf(node, message.name)?.stopped : undefined
    if (stopped === undefined) return undefined
    if (message.type === 'DATABASE_COPY_CHECK') return { ...message, stopped }
    return message.type === 'DATABASE_COPY_PROPOSE' ? { ...message, plan: { ...message.plan, stopped } } : undefined
  }),
  'K2: a copy is chosen although the last survivor is not held': respondInstead((node, message) => {
    if (message.type !== 'DATABASE_COPY_PROPOSE') return undefined
    const { name, clusterId, newcomer, plan, ballot, outcome } = message
    const last = plan.placement.replicas.findLast(({ raftId }) => raftId !== newcomer)
    const vote = { name, clusterId, newcomer, promised: ballot, ...(outcome && { accepted: { ballot, outcome } }) }
    return last?.peerId === node.peerId ? { type: 'DATABASE_COPY_VOTE', ...vote } : undefined
  }),
  'K3: a wake releases a held replica': {
    events: (node, event) => {
      const wake = event.type === 'messageReceived' ? event.message : event
      if (wake.type !== 'queryHeld' && wake.type !== 'DATABASE_WAKEUP_REQUEST') return [event]
      const [saved, record] = [savedOf(node, wake.name), node.core?.usable(wake.name)]
      if (saved?.copy === undefined || saved.role === 'copy' || record === undefined) return [event]
      const { name, clusterId, copy } = saved
      const message = { type: 'DATABASE_COPY_CLOSED', name, clusterId, newcomer: copy.newcomer, record } as const
      return [{ type: 'messageReceived', from: node.peerId, message }, event]
    },
  },
  'K3: a restart releases a held replica': changeEffects((_node, effect) => {
    if (effect.type !== 'persist') return undefined
    const writes = effect.writes.map(({ key, value }) => ({
      key,
      value: key.startsWith('replica/') && value ? { ...value, copy: undefined } : value,
    }))
    return { ...effect, writes }
  }),
  'K4: a later ballot ignores the earlier votes': changeMessages((_node, message) => {
    if (message.type !== 'DATABASE_COPY_VOTE') return undefined
    const { accepted, ...promise } = message
    return accepted?.ballot.round === message.promised.round ? message : promise
  }),
  'K5: a survivor starts with the old voters': changeEffects((node, effect) => {
    if (effect.type !== 'startReplica' || effect.copied === undefined) return undefined
    const last = effect.copied.voters.at(-1)?.id === effect.assignment.raftId
    const voters = node.machine.directory(effect.name)?.log.voters ?? []
    const isSurvivor = voters.some(({ id }) => id === effect.assignment.raftId)
    return last && isSurvivor ? { ...effect, copied: { ...effect.copied, voters } } : undefined
  }),
  'K6: a survivor starts in its old term': changeEffects((node, effect) => {
    if (effect.type !== 'startReplica' || effect.copied === undefined) return undefined
    const { copied, ...start } = effect
    const { log } = node.machine.directory(effect.name) ?? {}
    if (log !== undefined && log.term < copied.term) log.recover(copied.voters)
    return start
  }),
  'K7: a held replica confirms a sleep': confirmSleep(({ copy }) => copy !== undefined),
  'K7: a survivor confirms a sleep to the replaced voter': confirmSleep(({ copy }) => copy === undefined),
  'K8: the read leases of the old voters stay': {
    // Another question stands in for the one that ends the leases.
    ...changeEffects((_node, effect) =>
      effect.type === 'endLeases' ? { ...effect, type: 'checkSnapshot' } : undefined,
    ),
    events: (_node, event) => {
      const isStandIn =
        event.type === 'answered' && event.question.type === 'checkSnapshot' && 'voters' in event.question
      return [
        isStandIn ? ({ ...event, question: { ...event.question, type: 'endLeases' } } as CoordinatorEvent) : event,
      ]
    },
  },
}
