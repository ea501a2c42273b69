import { earlierRelease } from '@dbcluster/testkit'
import { testRollingUpgrade } from '../suites/rolling-upgrade.js'

testRollingUpgrade({
  old: await earlierRelease('bc3295a3'),
  level: 5,
  tooNew: { op: 'previewErasure', database: 'busy' },
})
