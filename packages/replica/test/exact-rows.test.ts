import { testCases, testLookups } from './suites/exact-rows.js'

testCases(1)
testLookups()
