import { describeFuzz } from '../suites/fuzz.js'

describeFuzz({ runs: 12_000 * Number(process.env.DBCLUSTER_TEST_REPEAT ?? 1) })
