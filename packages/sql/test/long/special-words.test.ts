import { describeSpecialWords } from '../suites/special-words.js'

describeSpecialWords(75 * Number(process.env.DBCLUSTER_TEST_REPEAT ?? 1))
