import { describeScenarios } from '../suites/scenarios.js'

describeScenarios({ first: 2, last: 15 * Number(process.env.DBCLUSTER_TEST_REPEAT ?? 1) })
