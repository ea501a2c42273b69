import { describeScenarios } from '../suites/scenarios.js'

/** The quick tests play seed 1. */
const first = Number(process.env.DBCLUSTER_TEST_SEED ?? 2)

describeScenarios({ first, last: first - 1 + Number(process.env.DBCLUSTER_TEST_REPEAT ?? 1) })
