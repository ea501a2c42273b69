import { describeFuzz } from '../suites/fuzz.js'

describeFuzz({ runs: 2_500 * Number(process.env.DBCLUSTER_TEST_REPEAT ?? 1) })
