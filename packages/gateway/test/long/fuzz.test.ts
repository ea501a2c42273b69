import { describeFuzz } from '../suites/fuzz.js'

describeFuzz({ runs: 1_500 * Number(process.env.DBCLUSTER_TEST_REPEAT ?? 1) })
