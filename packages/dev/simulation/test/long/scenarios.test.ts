import { describeScenarios } from '../suites/scenarios.js'

/** The medium tier plays seed 1 of each scenario. CI plays a second seed of every sixth one. */
const first = Number(process.env.DBCLUSTER_TEST_SEED ?? 2)
const repeat = Number(process.env.DBCLUSTER_TEST_REPEAT ?? 1)
const step = repeat === 1 && process.env.DBCLUSTER_TEST_VARIANTS === 'first' ? 6 : 1

describeScenarios({ first, last: first - 1 + repeat, step })
