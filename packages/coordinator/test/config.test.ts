import { expect, test } from '@jest/globals'
import { resolveConfig } from '../src/core/config.js'

test.each([
  [10_000, { gatherMs: 6_000, abandonMs: 15_000 }],
  [60_000, { gatherMs: 20_000, abandonMs: 90_000 }],
])('with %i ms for a creation, its replicas get %j', (creationTimeoutMs, times) => {
  expect(resolveConfig({ rqliteMajor: 8, creationTimeoutMs })).toMatchObject(times)
})
