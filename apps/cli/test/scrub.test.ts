import { DbClusterError, type RequestedScrub, type ScrubStatus } from '@dbcluster/protocol'
import { afterEach, expect, jest, test } from '@jest/globals'
import { concludeScrub, followScrub } from '../src/commands/scrub.js'
import { describeScrubStatus, summarizeScrub } from '../src/terminal/describe-scrub.js'

const NOW = Date.UTC(2027, 0, 10)
const at = (ms: number): string => new Date(NOW + ms).toISOString()
const SCRUB: RequestedScrub = {
  ...{ id: '1', started_at: at(-60_000), state: 'ended', total: 3, sound: 3, mended: 0, damaged: 0, differing: 0 },
  ...{ unverified: 0, unverified_databases: [], missing_nodes: [] },
}
const REPAIR = { at: at(-5_000), database: 'x_users', node: 'a', finding: 'a bad page', outcome: 'replaced' } as const
const statusWith = (scrub: Partial<RequestedScrub>, more: Partial<ScrubStatus> = {}): ScrubStatus => ({
  oldest_age_seconds: 7_200,
  nodes: [{ peer_id: 'a', name: 'db1', interval_seconds: 604_800, age_seconds: 7_200, unverified: 0 }],
  requested: [{ ...SCRUB, ...scrub }],
  ...{ damaged: [], repairs: [], silent_nodes: [], ...more },
})
const damaged = (state: ScrubStatus['damaged'][number]['state']): Partial<ScrubStatus> => ({
  damaged: [{ database: 'x_users', state, nodes: ['a'] }],
})

afterEach(() => void jest.useRealTimers())

test.each<readonly [ScrubStatus, boolean, string]>([
  [statusWith({}), true, '3 of 3 replicas checked. All are sound.'],
  [statusWith({ sound: 2, damaged: 1 }, { repairs: [REPAIR] }), true, '1 damaged. No damage is left.'],
  [statusWith({ database: 'x_other' }, damaged('no_majority')), true, 'All are sound.'],
  [statusWith({}, damaged('no_majority')), false, 'Next: dbcluster db recover x_users'],
  [statusWith({}, damaged('no_sound_copy')), false, 'Next: dbcluster db restore x_users --replace'],
  [statusWith({}, damaged('differing')), false, 'x_users differs on db1'],
  [statusWith({ sound: 2, unverified: 1, unverified_databases: ['x_a'] }), false, 'Next: dbcluster db status x_a'],
  [statusWith({ missing_nodes: ['c'] }), false, 'The replicas on c are not verified'],
  [statusWith({ state: 'cancelled' }), false, 'The scrub was cancelled.'],
])('the end of a scrub, case %#', (status, isWell, text) => {
  const scrubbed = { scrub: status.requested[0] as RequestedScrub, status }
  expect(concludeScrub(scrubbed, (peerId) => peerId, NOW)).toMatchObject({
    isWell,
    text: expect.stringContaining(text),
  })
})

const follow = async (begun: Partial<RequestedScrub>, answers: (ScrubStatus | Error)[]) => {
  jest.useFakeTimers()
  const shown = new Set<string>()
  const poll = async (): Promise<ScrubStatus> => {
    jest.advanceTimersByTime(10_000)
    const answer = answers.length > 1 ? answers.shift() : answers[0]
    return answer instanceof Error ? Promise.reject(answer) : (answer as ScrubStatus)
  }
  const { scrub } = await followScrub({ ...SCRUB, ...begun }, { poll, show: (text) => shown.add(text) })
  return { scrub, shown: [...shown] }
}
const GONE = new DbClusterError('NODE_UNREACHABLE', 'no answer')
const WITHOUT_C = statusWith({ missing_nodes: ['c'] }, { silent_nodes: ['c'] })

test('the command waits for nodes that restart, and for the repairs', async () => {
  const answers = [statusWith({ state: 'running', sound: 1 }), GONE, WITHOUT_C, statusWith({}, damaged('repairing'))]
  expect(await follow({}, [...answers, statusWith({})])).toEqual({
    scrub: SCRUB,
    shown: [
      'Scrubbing: 1 of 3 replicas checked',
      'The node does not answer. The scrub goes on when it is back',
      'Waiting for 1 node',
      'Waiting for the repair of 1 database',
    ],
  })
})

test('it gives up on a node that stays away, and does not wait for one that was down before', async () => {
  expect((await follow({}, [WITHOUT_C])).scrub.missing_nodes).toEqual(['c'])
  expect((await follow({ missing_nodes: ['c'] }, [WITHOUT_C])).shown).toEqual([])
  await expect(follow({}, [GONE])).rejects.toBe(GONE)
})

test('the status shows the age of the oldest scrub, and the recent repairs', () => {
  const status = statusWith({}, { repairs: [REPAIR, { ...REPAIR, at: at(-40 * 86_400_000) }] })
  expect(summarizeScrub(status, NOW).split('\n')).toEqual([
    'Scrub: all replicas are verified, the oldest 2 h ago.',
    expect.stringMatching(/^DAMAGE FOUND/),
    expect.stringMatching(/^5 s ago +x_users +db1 +replica replaced +a bad page$/),
    '`dbcluster scrub --status` also lists 1 earlier repair.',
  ])
  expect(describeScrubStatus(status, NOW)).toMatch(/db1 +2 h ago +waits for its next pass[\s\S]+40 d ago/)
})
