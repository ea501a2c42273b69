import type { Entry, Message, SharedLogEffect, SharedLogEvent } from '@dbcluster/shared-log'
import type { Sabotage } from '../sabotage.js'
import type { Duty, SabotagedShell, SharedSabotage } from './shared-sabotage.js'

type Fault = () => SharedSabotage
type Request = Extract<Message, { type: 'request' }>

const skip =
  (skips: Duty): Fault =>
  () => ({ skips })

const changeEvents =
  (change: (event: SharedLogEvent, shell: SabotagedShell) => SharedLogEvent | undefined): Fault =>
  () => ({ events: (event, shell) => [change(event, shell) ?? event] })

const changeReceived = (change: (message: Message, shell: SabotagedShell) => Message | undefined): Fault =>
  changeEvents((event, shell) =>
    event.type === 'received'
      ? { ...event, messages: event.messages.map((message) => change(message, shell) ?? message) }
      : undefined,
  )

const changeEntries =
  (change: (entry: Entry) => Entry): Fault =>
  () => ({ effects: (effect) => [effect.type === 'sendEntry' ? { ...effect, entry: change(effect.entry) } : effect] })

/** The writer takes a pledge for granted instead of requesting it. */
const assumePledge = (
  effect: SharedLogEffect,
  shell: SabotagedShell,
  applies: (to: string, request: Request) => boolean,
): readonly SharedLogEffect[] => {
  if (effect.type !== 'send' || effect.message.type !== 'request' || !applies(effect.to, effect.message))
    return [effect]
  const { log, id, name, position } = effect.message
  shell.dispatch({
    type: 'received',
    from: effect.to,
    messages: [{ type: 'pledge', log, id, name, term: position.term }],
  })
  return []
}

/** The writer uses pledges again that it should have dropped. It still drops them when `forgets` says so. */
const keepPledges =
  (forgets: (seen: SharedLogEvent | SharedLogEffect) => boolean, keyOf: (request: Request) => unknown): Fault =>
  () => {
    const [requested, pledged] = [new Map<string, string>(), new Set<string>()]
    const see = (seen: SharedLogEvent | SharedLogEffect): void => {
      if (forgets(seen)) for (const known of [requested, pledged]) known.clear()
    }
    return {
      events: (event) => {
        see(event)
        if (event.type !== 'received') return [event]
        for (const one of event.messages)
          if (one.type === 'pledge') pledged.add(`${event.from} ${requested.get(one.id)}`)
        return [event]
      },
      effects: (effect, shell) => {
        see(effect)
        return assumePledge(effect, shell, (to, request) => {
          requested.set(request.id, `${request.name} ${request.sleep} ${keyOf(request)}`)
          return pledged.has(`${to} ${requested.get(request.id)}`)
        })
      },
    }
  }

const hasClose = (seen: SharedLogEvent | SharedLogEffect): boolean =>
  seen.type === 'received' && seen.messages.some(({ type }) => type === 'close')
const hasLoggedClose = (seen: SharedLogEvent | SharedLogEffect): boolean =>
  seen.type === 'entriesRead' && seen.entries.some(({ closes }) => closes.length > 0)

const resendUnderNextNumber: Fault = () => {
  let sent: Extract<SharedLogEffect, { type: 'sendEntry' }> | undefined
  const again: SharedLogEffect[] = []
  return {
    events: (event) => {
      if (event.type !== 'entrySent' || event.result !== 'refused' || sent?.entry.number !== event.number)
        return [event]
      again.push({ ...sent, entry: { ...sent.entry, number: event.number + 1 } })
      return [event]
    },
    effects: (effect) => {
      if (effect.type === 'sendEntry') sent = effect
      return [...again.splice(0), effect]
    },
  }
}

/** A process releases each replica for which it has seen no request. */
const forgetPledges: Fault = () => {
  const seen = new Set<string>()
  return {
    events: (event) => {
      if (event.type === 'writeProposed') seen.add(event.proposal.name)
      if (event.type === 'received') for (const one of event.messages) if (one.type === 'request') seen.add(one.name)
      return [event.type === 'releaseAsked' && !seen.has(event.name) ? { ...event, name: '' } : event]
    },
  }
}

const pledgeBeforeMark: Fault = () => {
  let early = 0
  return {
    events: (event) => (event.type === 'markStored' && early++ % 2 === 1 ? [] : [event]),
    effects: (effect, shell) => {
      if (effect.type === 'storeMark') shell.dispatch({ type: 'markStored', log: effect.log, ok: true })
      return [effect]
    },
  }
}

/** The mark leaves the disk as soon as the node has read an entry of a later shift. */
const unmarkBeforeSync: Fault = () => {
  const marks = new Map<string, number | undefined>()
  const removals: SharedLogEffect[] = []
  let answers = 0
  return {
    events: (event) => {
      if (event.type === 'markStored' && answers > 0 && answers--) return []
      if (event.type !== 'entriesRead') return [event]
      const mark = marks.get(event.log)
      if (mark === undefined || !event.entries.some(({ shift }) => shift > mark)) return [event]
      marks.delete(event.log)
      removals.push({ type: 'storeMark', log: event.log, shift: undefined })
      return [event]
    },
    effects: (effect) => {
      if (effect.type === 'storeMark') marks.set(effect.log, effect.shift)
      answers += removals.length
      return [...removals.splice(0), effect]
    },
  }
}

/** A replica that is being mended is released. */
const startWhenBehind: Fault = () => {
  const asks = new Map<string, string>()
  const released: SharedLogEffect[] = []
  return {
    events: (event) => {
      if (event.type === 'releaseAsked') asks.set(event.name, event.id)
      return [event]
    },
    effects: (effect) => {
      const lacking = effect.type === 'mendReplicas' ? effect.replicas.map(({ name }) => asks.get(name)) : []
      for (const id of lacking) if (id !== undefined) released.push({ type: 'answer', id, ok: true })
      return [...released.splice(0), effect]
    },
  }
}

/** A node reads the log's end through Raft only once. */
const doubtOnce: Fault = () => {
  const read = new Set<string>()
  return {
    events: (event) => {
      if (event.type === 'endRead' && event.number !== undefined) read.add(event.log)
      return [event]
    },
    effects: (effect, shell) => {
      if (effect.type !== 'readEnd' || !read.has(effect.log)) return [effect]
      shell.dispatch({ type: 'endRead', log: effect.log, number: 0 })
      return []
    },
  }
}

const unknownMeansFailed: Fault = () => ({
  effects: (effect) => {
    const isUnknown = effect.type === 'writeEnded' && effect.outcome.type === 'unknown'
    return [isUnknown ? { ...effect, outcome: { type: 'refused', reason: 'timeout' } } : effect]
  },
})

// biome-ignore format: a table
const FAULTS: readonly (readonly [name: string, breaks: string, scenario: string, seed: number, fault: Fault])[] = [
  ['S1: the log takes an entry with any number', 'I', 'log-storm', 1, skip('check the number')],
  ['S1: the number of a deleted entry is free again', 'I', 'log-storm', 1, skip('count deleted numbers')],
  ['S2: a refused entry is sent again under the next number', 'I', 'log-storm', 1, resendUnderNextNumber],
  ['S2: pledges outlast a foreign entry', 'I4 ', 'log-traps', 1, keepPledges(hasClose, ({ shift }) => shift)],
  ['S2: pledges outlast their shift', 'I4 ', 'log-storm', 1, keepPledges((seen) => hasClose(seen) || hasLoggedClose(seen), () => 0)],
  ['S3: the writer needs only its own pledge', 'I4 ', 'log-storm', 1, () => ({ effects: (effect, shell) => assumePledge(effect, shell, () => true) })],
  ['S3: a replica pledges whatever its position', 'I', 'log-traps', 1, changeReceived((message, { host }) =>
    message.type === 'request' ? { ...message, position: host.sleeperOf(message.name)?.position ?? message.position } : undefined)],
  ['S3: a replica pledges while it wakes or is held', 'I4 ', 'log-copies', 1, () => ({ host: (host) => ({ sleeperOf: (name) => {
    const sleeper = host.sleeperOf(name)
    return sleeper && { ...sleeper, mayPledge: true }
  } }) })],
  ['S4: a delta applies to any earlier state', 'I16 ', 'log-absence', 1, skip('check the base')],
  ['S4: deltas keep the last term', 'I4 one leader', 'log-storm', 1, changeEntries((entry) =>
    ({ ...entry, deltas: entry.deltas.map((delta) => ({ ...delta, position: { ...delta.position, term: delta.base.term } })) }))],
  ['S5: a replica starts without a close', 'I4 ', 'log-storm', 1, skip('close before a start')],
  ['S5: a replica is held without a close', 'I4 ', 'log-copies', 1, skip('close before a hold')],
  ['S5: pledges outlast a close', 'I4 ', 'log-traps', 1, keepPledges(hasLoggedClose, ({ shift }) => shift)],
  ['S6: a restarted node forgets that it may have pledged', 'I4 ', 'log-traps', 1, forgetPledges],
  ['S6: a node pledges before its mark is stored', 'I4 ', 'log-storm', 1, pledgeBeforeMark],
  ['S6: the mark goes before the sync', 'I4 ', 'log-storm', 1, unmarkBeforeSync],
  ['S7: a replica starts although it lacks a delta', 'I4 ', 'log-traps', 1, startWhenBehind],
  ['S7: such a replica gets no file', 'liveness log', 'log-absence', 1, skip('fetch files')],
  ['S8: a node doubts its own file, but confirms the sleep to others', 'I4 lost write', 'log-storm', 1, skip('doubt before a vote')],
  ['S8: a node reads through Raft only once', 'I4 lost write', 'log-storm', 1, doubtOnce],
  ['S9: a node counts for a delta that it lacks', 'I4 ', 'log-traps', 1, changeReceived((message) => (message.type === 'report' ? { ...message, lacks: [] } : undefined))],
  ['S9: deltas count before they are synced', 'I4 ', 'log-storm', 1, skip('sync the WALs')],
  ['S9: an absent node pins the log', 'I10 log', 'log-absence', 1, () => ({ host: () => ({ bytesOf: () => 0 }) })],
  ['I15: a write without a response counts as failed', 'I15 ', 'log-traps', 19, unknownMeansFailed],
  ['a fold hides that the voters of a copy are not written yet', 'I3 old voters', 'log-copies', 1, skip('take copied voters')],
  ['a recovery ignores the deltas in the log', 'I4 lost write', 'log-recovery', 1, skip('salvage the log')],
]

/** Each takes out one rule of `packages/shared-log/SPEC.md`. */
export const SHARED_LOG_FAULTS = FAULTS.map(([name, breaks, scenario, seed, shared]) => {
  const sabotage: Sabotage = { shared }
  return { name, breaks, scenario, seed, sabotage }
})
