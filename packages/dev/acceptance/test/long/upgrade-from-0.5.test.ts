import { earlierRelease } from '@dbcluster/testkit'
import { testStoppedUpgrade } from '../suites/stopped-upgrade.js'

testStoppedUpgrade({ old: await earlierRelease('bc3295a3'), level: 5 })
