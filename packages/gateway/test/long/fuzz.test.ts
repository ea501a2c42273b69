import { describeFuzz } from '../suites/fuzz.js'

/** CI plays fewer than the run before a release. */
const RUNS = process.env.DBCLUSTER_TEST_VARIANTS === 'first' ? 600 : 1_500

describeFuzz({ runs: RUNS * Number(process.env.DBCLUSTER_TEST_REPEAT ?? 1) })
