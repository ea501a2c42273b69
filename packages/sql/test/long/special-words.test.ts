import { describeSpecialWords } from '../suites/special-words.js'

/** CI plays fewer than the run before a release. */
const WORDS = process.env.DBCLUSTER_TEST_VARIANTS === 'first' ? 30 : 75

describeSpecialWords(WORDS * Number(process.env.DBCLUSTER_TEST_REPEAT ?? 1))
