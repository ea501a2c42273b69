import { testCases } from '../suites/exact-rows.js'

testCases(Number.POSITIVE_INFINITY)
