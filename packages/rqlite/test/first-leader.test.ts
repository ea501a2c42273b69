import { describe, expect, test } from '@jest/globals'
import { findFirstLeader } from '../src/elections/first-leader.js'
import type { Other } from '../src/elections/situation.js'
import type { WatchedReplica } from '../src/elections/watched-replica.js'
import type { RaftView } from '../src/internals/raft-view.js'

type Report = Other['report']

const STOPPED = { lastIndex: 10, lastTerm: 3 }
const STARTED: Report = { role: 'follower', term: 0, isBusy: true }
const LEADER: Report = { role: 'leader', term: 4 }

/** One of three replicas wakes. @returns its requests, and `ready` if it is */
const wake = async (isFirst: boolean, reports: readonly Report[], status: Partial<RaftView> = {}): Promise<string> => {
  const steps = new Set<string>()
  const replica = {
    periodMs: 100,
    view: undefined as Partial<RaftView> | undefined,
    others: reports.map((report) => ({ contact: 'heard', report })),
    until: async (holds: () => boolean) => holds(),
    init: { startsWith: ['a', 'b', 'c'], port: { stand: async () => steps.add('stand') } },
    client: {
      readThroughRaft: async () => steps.add('read'),
      status: async () => {
        steps.add('status')
        replica.view = {
          isLeader: steps.has('stand'),
          leaderId: 'a',
          term: 4,
          lastLogTerm: 4,
          lastLogIndex: 12,
          ...status,
        }
        return replica.view
      },
    },
  }
  const { signal } = new AbortController()
  const isReady = await findFirstLeader(replica as unknown as WatchedReplica, { stopped: STOPPED, isFirst }, signal)
  return [...steps, ...(isReady ? ['ready'] : [])].join(' ')
}

describe('the first replica of a wake', () => {
  test.each<[string, readonly Report[], string]>([
    ['stands when a majority has started', [STARTED], 'stand read status ready'],
    ['waits while it is alone', [], ''],
    ['does not count a replica of the last run', [{ ...STARTED, term: 3 }], ''],
    ['waits for a leader that is still stopping', [STARTED, { ...LEADER, isBusy: true }], ''],
    ['takes no votes from a candidate', [STARTED, { role: 'candidate', term: 3 }], ''],
    ['follows a leader that was faster', [STARTED, LEADER], 'status ready'],
  ])('%s', async (_, reports, steps) => {
    expect(await wake(true, reports)).toBe(steps)
  })

  test('is not ready after an election that it has lost', async () => {
    expect(await wake(true, [STARTED], { isLeader: false })).toBe('stand read status')
  })
})

describe('another replica', () => {
  test('never stands', async () => {
    expect(await wake(false, [STARTED, STARTED])).toBe('')
  })

  test.each<[string, Partial<RaftView>, string]>([
    ['is ready when the leader has reached it', {}, 'status ready'],
    ['is not before that', { lastLogIndex: 10 }, 'status'],
    ['nor with only the entry that its host has written', { lastLogIndex: 11, lastLogTerm: 3 }, 'status'],
    ['needs the usual checks if it has missed a run', { term: 5, lastLogTerm: 5 }, 'status'],
    ['and if the leader may be far ahead', { lastLogIndex: 74 }, 'status'],
  ])('%s', async (_, status, steps) => {
    expect(await wake(false, [LEADER], status)).toBe(steps)
  })
})
