import { earlierRelease } from '@dbcluster/testkit'
import { testRollingUpgrade } from '../suites/rolling-upgrade.js'

testRollingUpgrade({ old: await earlierRelease('715a42cc'), level: 6 })
