import { earlierRelease } from '@dbcluster/testkit'
import { testStoppedUpgrade } from '../suites/stopped-upgrade.js'

testStoppedUpgrade({ old: await earlierRelease('7a77591d'), level: 4 })
