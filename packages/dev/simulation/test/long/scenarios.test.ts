import { describeScenarios } from '../suites/scenarios.js'

const SEEDS = 5
const first = 1 + SEEDS * (Number(process.env.DBCLUSTER_TEST_PART ?? 0) % 3)

describeScenarios({ first, last: first - 1 + SEEDS * Number(process.env.DBCLUSTER_TEST_REPEAT ?? 1) })
