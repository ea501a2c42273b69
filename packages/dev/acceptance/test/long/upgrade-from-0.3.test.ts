import { earlierRelease } from '@dbcluster/testkit'
import { testStoppedUpgrade } from '../suites/stopped-upgrade.js'

testStoppedUpgrade({ old: await earlierRelease('ef6d3d2d'), level: 3 })
