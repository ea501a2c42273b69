import { createChecker, type RaftPacket, RaftPacketSchema, type RaftReport } from '@dbcluster/protocol'
import { expect, test } from '@jest/globals'
import { PeerReports } from '../src/elections/peer-reports.js'
import { timesOf } from '../src/elections/situation.js'

const TIMES = timesOf(1_000)
const { check } = createChecker(RaftPacketSchema)

const leader = (term: number): RaftReport => ({ role: 'leader', term })

let nowMs = 0
const packetOf = (from: PeerReports): RaftPacket | undefined => {
  nowMs += TIMES.silenceMs
  const [sent] = from.packets(() => 0, nowMs)
  return sent && check(sent[1])
}
const deliver = (packet: RaftPacket | undefined, to: PeerReports): readonly string[] =>
  packet === undefined ? [] : to.receive('other', packet, nowMs)

const withReports = (count: number) => {
  const [sender, receiver] = [new PeerReports(TIMES), new PeerReports(TIMES)]
  for (let at = 0; at < count; at += 1) sender.set(`db${at}`, leader(1), ['other'], true)
  deliver(packetOf(sender), receiver)
  deliver(packetOf(receiver), sender)
  return { sender, receiver }
}

test('a change among 300 reports is sent alone', () => {
  const { sender, receiver } = withReports(300)
  sender.set('db7', leader(2), ['other'], true)
  sender.set('db8', leader(1), [], true)
  const packet = packetOf(sender)
  expect([packet?.reports, packet?.ended]).toEqual([{ db7: leader(2) }, ['db8']])
  expect([...deliver(packet, receiver)].sort()).toEqual(['db7', 'db8'])
  expect(['db7', 'db8', 'db9'].map((key) => receiver.on(key)[0]?.report.term)).toEqual([2, undefined, 1])
})

test.each([1, 2, 3, 4, 5, 6])(
  'lost, late and repeated packets and restarts leave no wrong report (seed %d)',
  (seed) => {
    let state = seed * 7_919
    const below = (limit: number): number => {
      state = (state * 48_271) % 2_147_483_647
      return state % limit
    }
    let { sender, receiver } = withReports(0)
    const truth = new Map<string, number>()
    const keys = Array.from({ length: 100 }, (_, at) => `db${at}`)
    const [forth, back]: [(RaftPacket | undefined)[], (RaftPacket | undefined)[]] = [[], []]
    for (let step = 1; step <= 2_000; step += 1) {
      const key = keys[below(keys.length)] ?? ''
      if (below(3) === 0) truth.delete(key)
      else truth.set(key, step)
      sender.set(key, leader(step), truth.has(key) ? ['other'] : [], true)
      forth.unshift(packetOf(sender))
      back.unshift(packetOf(receiver))
      if (below(2) === 0) deliver(forth[below(5)], receiver)
      if (step % 500 < 300 && below(2) === 0) deliver(back[below(5)], sender)
      if (below(300) === 0) receiver = new PeerReports(TIMES)
      if (below(600) === 0) {
        sender = new PeerReports(TIMES)
        for (const [known, term] of truth) sender.set(known, leader(term), ['other'], true)
      }
      if (step % 50 !== 0) continue
      for (let round = 0; round < 3; round += 1) {
        deliver(packetOf(sender), receiver)
        deliver(packetOf(receiver), sender)
      }
      expect(keys.map((one) => receiver.on(one)[0]?.report.term)).toEqual(keys.map((one) => truth.get(one)))
    }
  },
)
