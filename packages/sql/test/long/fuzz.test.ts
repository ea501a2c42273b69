import { describeFuzz } from '../suites/fuzz.js'

/** CI plays fewer than the run before a release. */
const TEXTS = process.env.DBCLUSTER_TEST_VARIANTS === 'first' ? 2_000 : 5_000

describeFuzz({ texts: TEXTS * Number(process.env.DBCLUSTER_TEST_REPEAT ?? 1) })
