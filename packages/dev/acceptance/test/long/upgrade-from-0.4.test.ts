import { earlierRelease } from '@dbcluster/testkit'
import { testRollingUpgrade } from '../suites/rolling-upgrade.js'

testRollingUpgrade({
  old: await earlierRelease('7a77591d'),
  level: 4,
  tooNew: { op: 'outcome', database: 'busy', transaction: 'any' },
})
