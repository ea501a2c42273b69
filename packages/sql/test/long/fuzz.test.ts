import { describeFuzz } from '../suites/fuzz.js'

describeFuzz({ texts: 5_000 * Number(process.env.DBCLUSTER_TEST_REPEAT ?? 1) })
