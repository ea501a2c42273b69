import { earlierRelease } from '@dbcluster/testkit'
import { testStoppedUpgrade } from '../suites/stopped-upgrade.js'

testStoppedUpgrade({ old: await earlierRelease('f5d3292'), level: 1 })
