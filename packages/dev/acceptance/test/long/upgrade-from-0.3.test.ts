import { earlierRelease } from '@dbcluster/testkit'
import { testRollingUpgrade } from '../suites/rolling-upgrade.js'

testRollingUpgrade({
  old: await earlierRelease('ef6d3d2d'),
  level: 3,
  tooNew: { op: 'changeSettings', database: 'busy', integer_arguments: true },
})
