import { expect, test } from '@jest/globals'
import { Holder } from '../src/leases/core/holder.js'
import type { Effect, LeaseConfig } from '../src/leases/core/types.js'

test('a hundred leases without support share the heartbeats, and all resume', () => {
  const effects: Effect[] = []
  const holder = new Holder({ peerId: 'a', run: 'r', periodMs: 1_000 } as LeaseConfig, (effect) => effects.push(effect))
  const terms = { writer: 'a', voters: ['a', 'b', 'c'] }
  const names = Array.from({ length: 100 }, (_, at) => `app_${at}`)
  const support = (untilMs: number): void => holder.onSupport('b', { type: 'support', run: 'r', epoch: 'e', untilMs })
  const idsAt = (nowMs: number) => names.map((name) => holder.held(name, nowMs)?.id)
  support(1_000)
  for (const [at, name] of names.entries()) {
    holder.want(name, terms, 0)
    for (const voter of terms.voters)
      holder.onPromise(voter, { type: 'promise', name, id: `r.${at + 1}`, epoch: 'e' }, 0)
  }
  const ids = idsAt(0)
  expect(ids).not.toContain(undefined)

  effects.length = 0
  for (const nowMs of [1_000, 1_250, 1_500, 1_750]) for (const name of names) holder.want(name, terms, nowMs)
  expect(effects.map((effect) => effect.type === 'send' && effect.message.type)).toEqual(Array(8).fill('heartbeat'))
  support(3_000)
  expect(idsAt(2_000)).toEqual(ids)
})
