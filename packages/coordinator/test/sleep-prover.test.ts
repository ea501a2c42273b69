import { LIMITS, type StopRecord, UNSURE_OF_SLEEP } from '@dbcluster/protocol'
import { afterEach, beforeEach, describe, expect, jest, test } from '@jest/globals'
import { type ProofPurpose, SleepProver, type SleepQuestion } from '../src/index.js'

interface Request {
  readonly peerId: string
  readonly questions: readonly SleepQuestion[]
  /** With the same vote for each question. */
  respond(vote: 'yes' | 'no' | 'unsure' | 'fails' | { readonly raftId: string }): void
}

const stopOf = (peerIds: string): StopRecord => {
  const voters = [...peerIds].map((peerId) => ({ id: `${peerId}.1`, address: '' }))
  return { clusterId: 'c', run: 3, lastIndex: 7, lastTerm: 2, voters }
}

let own: StopRecord | 'unsure' | undefined
let reached: string
let requests: Request[]
let prover: SleepProver

beforeEach(() => {
  jest.useFakeTimers()
  own = stopOf('ABC')
  reached = 'ACDE'
  requests = []
  prover = new SleepProver({
    peerId: 'B',
    certainStop: () => (own === 'unsure' ? undefined : own),
    voteOnSleep: () => (own === 'unsure' ? UNSURE_OF_SLEEP : undefined),
    reaches: (peerId) => reached.includes(peerId),
    ask: (peerId, questions, onResponse) => {
      const votes = { yes: `${peerId}.1`, no: '', unsure: UNSURE_OF_SLEEP }
      const respond: Request['respond'] = (vote) =>
        onResponse(
          vote === 'fails' ? undefined : questions.map(() => (typeof vote === 'string' ? votes[vote] : vote.raftId)),
        )
      requests.push({ peerId, questions, respond })
    },
    nowMs: () => performance.now(),
    callAfter: (delayMs, call) => void setTimeout(call, delayMs),
  })
})
afterEach(() => void jest.useRealTimers())

const prove = (name = 'app_users', purpose: ProofPurpose = 'read') => {
  const proof = { outcome: 'open' }
  prover.prove(name, purpose, (stopped) => {
    proof.outcome = stopped === undefined ? 'none' : 'proven'
  })
  return proof
}

/** The requests that are sent within this time. */
const sent = (withinMs = 1): Request[] => {
  jest.advanceTimersByTime(withinMs)
  return requests.splice(0)
}
const next = (peerId: string, withinMs?: number): Request => {
  const found = sent(withinMs)
  expect(found.map((one) => one.peerId)).toEqual([peerId])
  return found[0] as Request
}

test.each([
  ['B', ''],
  ['AB', 'A'],
  ['ABC', 'C'],
  ['ABCD', 'CD'],
  ['ABCDE', 'CD'],
])('of the voters %s, a proof asks and needs just "%s"', (voters, needed) => {
  own = stopOf(voters)
  const [proof, asked] = [prove(), sent()]
  expect(asked.map(({ peerId }) => peerId).join('')).toBe(needed)
  for (const request of asked) {
    expect(proof.outcome).toBe('open')
    request.respond('yes')
  }
  expect([proof.outcome, sent(5_000), jest.getTimerCount()]).toEqual(['proven', [], 0])
})

test('concurrent proofs share requests, but no vote counts for a proof that began after its question', () => {
  const first = Array.from({ length: LIMITS.databasesPerPage + 1 }, (_, at) => prove(`app_${at}`))
  const asked = sent()
  expect(asked.map(({ questions }) => questions.length)).toEqual([LIMITS.databasesPerPage, 1])
  const later = [prove('app_0'), sent(), prove('app_1')]
  for (const request of asked) request.respond('yes')
  expect(first.every(({ outcome }) => outcome === 'proven')).toBe(true)
  expect(later).toEqual([{ outcome: 'open' }, [], { outcome: 'open' }])
  expect(next('C').questions.map(({ name }) => name)).toEqual(['app_0', 'app_1'])
})

describe('the next node is asked', () => {
  test.each(['no', 'unsure', 'fails', { raftId: 'A.1' }, { raftId: 'C.2' }] as const)(
    'at once after the response %j',
    (vote) => {
      const proof = prove()
      next('C').respond(vote)
      expect(proof.outcome).toBe('open')
      next('A').respond('yes')
      expect(proof.outcome).toBe('proven')
    },
  )

  test('if the first is not connected', () => {
    reached = 'A'
    prove()
    next('A')
  })

  test('if the first is late, and later proofs begin with it', () => {
    const proof = prove()
    next('C')
    sent(130)
      .find(({ peerId }) => peerId === 'A')
      ?.respond('yes')
    expect(proof.outcome).toBe('proven')
    prove()
    next('A')
  })
})

describe('there is no proof', () => {
  test('at once if the replica is awake, or too few nodes are connected', () => {
    reached = ''
    expect(prove().outcome).toBe('none')
    reached = 'AC'
    own = undefined
    expect([prove().outcome, sent()]).toEqual(['none', []])
  })

  test('at once if too many nodes refuse', () => {
    const proof = prove()
    for (const peerId of 'CA') next(peerId).respond('no')
    expect(proof.outcome).toBe('none')
  })

  test('from two votes of one node', () => {
    own = stopOf('ABCDE')
    const proof = prove()
    for (const request of sent(130)) if (request.peerId === 'C') request.respond('yes')
    expect(proof.outcome).toBe('open')
    sent(2_500)
    expect([proof.outcome, jest.getTimerCount()]).toEqual(['none', 0])
  })

  test.each([
    ['has woken', undefined, 'none'],
    ['has other voters', stopOf('BDE'), 'open'],
  ])('from a vote that arrives when the replica %s', (_, later, outcome) => {
    const [proof, request] = [prove(), next('C')]
    own = later
    request.respond('yes')
    expect(proof.outcome).toBe(outcome)
  })
})

test('a read waits for replicas that still stop, here and elsewhere', () => {
  own = 'unsure'
  const proof = prove()
  expect(sent(500)).toEqual([])
  own = stopOf('AB')
  next('A', 30).respond('unsure')
  next('A', 130).respond('yes')
  expect(proof.outcome).toBe('proven')
})

test('a position needs voters that have ended the same run, and waits for none', () => {
  const proofs = [prove('app_users', 'position'), prove()]
  expect(next('C').questions.map(({ run }) => run)).toEqual([3, 0])
  for (const request of sent(130)) request.respond('unsure')
  expect(proofs).toEqual([{ outcome: 'none' }, { outcome: 'open' }])
  own = 'unsure'
  expect(prove('app_users', 'position').outcome).toBe('none')
})

test('a vote still counts when the log of the replica has grown in the same sleep', () => {
  const [proof, request] = [prove(), next('C')]
  own = { ...(own as StopRecord), lastIndex: 8 }
  request.respond('yes')
  expect(proof.outcome).toBe('proven')
})
