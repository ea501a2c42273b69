import { beforeAll, expect, test } from '@jest/globals'
import { changed, runSeeds, simulationProgram } from '../support/lease-simulation/program.js'

/** A change of the code moves the seed that shows a fault. The search then takes longer. */
const SEEDS_MAX = 3_000

/** The safety rules of SPEC.md, and how each is taken out of the compiled code. */
// biome-ignore format: a table
const RULES: readonly (readonly [rule: string, firstSeed: number, code: string, replacement: string])[] = [
  ['L1 a lease needs a majority', 1, 'count >= majorityOf(voters)', 'count >= 2'],
  ['L2 a promise waits for those to other writers', 1, 'isWanted && this.backsOther(', 'false && this.backsOther('],
  ['L3 support counts from the heartbeat', 1, 'sentAtMs + CLOCK_SHARE', 'sentAtMs + 100 + CLOCK_SHARE'],
  ['L3 the holder allows for drift', 3, 'CLOCK_SHARE = 0.98', 'CLOCK_SHARE = 1'],
  ['L3 the holder counts a suspend', 1, 'untilMs: untilMs - forMs', 'untilMs'],
  ['L3 a suspend counts for support on its way', 1, 'this.#suspendedMs += forMs;', ''],
  ['L4 no support follows an unconfirmed recall', 1, 'const [oldest] = support.recalls.values()', 'const oldest = undefined'],
  ['L5 a promise counts for its own lease', 182, '?.id !== id ||', '=== undefined ||'],
  ['L6 a late promise needs a lease that holds', 1, 'lease.isGathered && !this.#isHeld(lease, nowMs)', 'false'],
  ['L7 serving processes end before the return', 2, 'ending === void 0 ? report()', 'true ? report()'],
  ['L8 a promise ends with its epoch', 16, 'support?.epoch === epoch', 'support !== undefined'],
  ['L8 a starting node waits', 56, 'nowMs < this.#config.startsAtMs', 'false'],
  ['L9 a leader reads through Raft', 1, 'await leader.prove()', 'members.voters'],
  ['L9 a follower compares the version', 2, 'held.version === versionHere()', 'true'],
  ['L9 the proof of sleep follows the promises', 1, 'const held = this.#leases.held(this.#name); const proof = await prove()', 'const proof = await prove(); const held = this.#leases.held(this.#name)'],
  ['L9 a check counts for its own lease', 2, 'held?.id === this.#checked.id', 'true'],
  ['L10 a write recalls the grants', 1, 'await this.#leases.recallGrants(this.#name)', ''],
  ['L10 nothing is granted during a write', 69, 'this.#writes === 0 &&', ''],
  ['L10 a follower needs support from its grantor', 1, 'nowMs >= this.#untilMs(lease, grantor)', 'false'],
  ['L11 an acknowledgement needs the lease', 1, 'async afterCommit(members) {', 'async afterCommit() { return;'],
  ['L12 a change of voters ends all leases', 16, 'async endEverywhere(members) {', 'async endEverywhere() { return;'],
  ['L12 a leader checks its voters', 1, 'areSameVoters(await leader.prove(), members.voters)', 'await leader.prove()'],
  ['L13 a lease ends before the file changes hands', 2, 'case "released":', 'case "released": return;'],
]

/** This tests the simulation, and not the product. So CI takes out only the first rule, and the run before a release each one. */
const PLAYED = process.env.DBCLUSTER_TEST_VARIANTS === 'first' ? RULES.slice(0, 1) : RULES

let program = ''
beforeAll(() => {
  program = changed(simulationProgram(), 'await checkProgress(world)', '')
})

test('the code has each rule', () => {
  for (const [, , code, replacement] of RULES) expect(changed(program, code, replacement)).not.toBe(program)
})

test.each(PLAYED)(
  'the simulation finds a stale read without the rule: %s',
  async (_, firstSeed, code, replacement) => {
    expect(await runSeeds(changed(program, code, replacement), firstSeed, SEEDS_MAX)).toMatch(/^stale read/)
  },
  600_000,
)
