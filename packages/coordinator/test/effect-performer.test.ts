import { DbClusterError, type Logger } from '@dbcluster/protocol'
import { describe, expect, test } from '@jest/globals'
import type { CoordinatorEffect, CoordinatorEvent } from '../src/core/events.js'
import type { CoordinatorComponents } from '../src/shell/components.js'
import { EffectPerformer } from '../src/shell/effects.js'
import { decreeOf } from './support/decrees.js'

const log = (message: string): CoordinatorEffect => ({ type: 'log', level: 'debug', message, fields: {} })
const persist: CoordinatorEffect = { type: 'persist', writes: [{ key: 'k', value: 1 }] }

const _silent: Logger = {
  error: () => undefined,
  warn: () => undefined,
  info: () => undefined,
  debug: () => undefined,
  child: () => _silent,
}

/** A performer over a store that writes at once, and what it did, in order. */
const makePerformer = (
  onLog: (message: string) => void = () => undefined,
  over: Partial<CoordinatorComponents> = {},
) => {
  const done: string[] = []
  const note = (message: string): void => {
    done.push(message)
    onLog(message)
  }
  const logger: Logger = { error: note, warn: note, info: note, debug: note, child: () => logger }
  const store = {
    entries: async () => [],
    write: async () => void done.push('written'),
  }
  const components = { store, logger, messenger: { peerId: 'self' }, ...over } as unknown as CoordinatorComponents
  const events: CoordinatorEvent[] = []
  const sinks = {
    dispatch: (event: CoordinatorEvent) => void events.push(event),
    tell: () => undefined,
    storeFailed: () => undefined,
  }
  return { performer: new EffectPerformer(components, sinks), done, events }
}

test.each([
  ['after a write', [persist, log('first')]],
  ['without one', [log('first')]],
])('effects that come in the moment in which a round ends are performed too, %s', async (_how, effects) => {
  const { performer, done } = makePerformer((message) => {
    if (message === 'first') queueMicrotask(() => performer.perform([log('second')]))
  })
  performer.perform(effects)
  await new Promise((resolve) => setImmediate(resolve))
  expect(done.filter((one) => one !== 'written')).toEqual(['first', 'second'])
})

test('of several values for one key in a round, the last one is on disk', async () => {
  const written: unknown[] = []
  const store = { entries: async () => [], write: async (batch: unknown) => void written.push(batch) }
  const { performer } = makePerformer(undefined, { store })
  const put = (value: number): CoordinatorEffect => ({ type: 'persist', writes: [{ key: 'k', value }] })
  performer.perform([put(1), put(2), put(3)])
  await performer.close()
  expect(written).toEqual([[{ key: 'k', value: 3 }]])
})

test('what comes before a write does not wait for it, and what comes after it does', async () => {
  const { performer, done } = makePerformer()
  performer.perform([log('before'), persist, log('after')])
  expect(done).toEqual(['before', 'written'])
  await performer.close()
  expect(done).toEqual(['before', 'written', 'after'])
})

test('what an effect brings about comes after the rest of its round', async () => {
  const { performer, done } = makePerformer((message) => {
    if (message === 'first') performer.perform([persist, log('third')])
  })
  performer.perform([log('first'), log('second')])
  await new Promise((resolve) => setImmediate(resolve))
  expect(done).toEqual(['first', 'second', 'written', 'third'])
})

test('closing performs what is queued, and nothing that comes later', async () => {
  const { performer, done } = makePerformer()
  performer.perform([persist, log('before')])
  await performer.close()
  performer.perform([log('after')])
  await new Promise((resolve) => setImmediate(resolve))
  expect(done).toEqual(['written', 'before'])
})

test('a removal that fails comes back as an event with the error', async () => {
  const replicas = { remove: async () => Promise.reject(new Error('no room')) }
  const { performer, events } = makePerformer(() => undefined, { replicas } as never)
  const question = { type: 'removeReplica', name: 'app_users', clusterId: 'c', reason: 'deleted' } as const
  performer.perform([question])
  await new Promise((resolve) => setImmediate(resolve))
  expect(events).toEqual([{ type: 'answered', question, error: expect.objectContaining({ message: 'no room' }) }])
})

describe('an effect that fails', () => {
  const decree = decreeOf(12)
  const assignment = { peerId: 'self', raftId: 'r', host: 'h', httpPort: 5_001, raftPort: 7_001 }
  const start = (name: string): CoordinatorEffect => ({
    type: 'startReplica',
    ...{ name, decree, assignment, start: { kind: 'restart', voters: [] } },
  })

  const makeStarter = () => {
    const started: string[] = []
    const ports = {
      keep: () => {
        throw new DbClusterError('CONFLICT', 'port 5001 of app_b is held by app_c')
      },
    }
    const replicas = {
      start: ({ name }: { name: string }) => {
        if (name === 'app_a') throw new Error('no such host')
        started.push(name)
      },
    }
    return { ...makePerformer(() => undefined, { ports, replicas } as never), started }
  }

  test('for want of its host has its replica fail, and the others of its round start', async () => {
    const { performer, events, started } = makeStarter()
    performer.perform([persist, start('app_a'), start('app_b'), log('last')])
    await performer.close()
    expect(started).toEqual(['app_b'])
    expect(events).toEqual([
      {
        type: 'replicaFailed',
        name: 'app_a',
        clusterId: decree.clusterId,
        error: expect.stringContaining('no such host'),
      },
    ])
  })

  test('since another replica has its ports leaves it to the host whether it starts', async () => {
    const { performer, started, done } = makeStarter()
    performer.perform([{ type: 'keepPorts', name: 'app_b', ports: assignment }, persist, start('app_b')])
    await performer.close()
    expect(done).toContain('The ports of a replica are taken')
    expect(started).toEqual(['app_b'])
  })

  test('is logged, whichever it is, and those after it are performed', async () => {
    const { performer, done } = makePerformer(() => undefined, {
      gates: {
        close: () => {
          throw new Error('no such gate')
        },
      },
    } as never)
    performer.perform([log('first'), { type: 'closeGate', name: 'app_a' }, log('second')])
    await performer.close()
    expect(done).toEqual(['first', 'An internal action failed', 'second'])
  })
})
