import { expect, test } from '@jest/globals'
import { profileShare } from '../src/profile-share.js'

test('counts the samples in a function and below it, without idle time and the start', () => {
  const nodes = ['(idle)', 'read', 'count', 'observe'].map((functionName, id) => ({
    id,
    callFrame: { functionName },
    children: id === 1 || id === 2 ? [id + 1] : [],
  }))
  const samples = [2, 2, 1, 0, 3, 1, 2, 1]
  const profile = { nodes, samples, timeDeltas: samples.map(() => 1e6) }
  expect(profileShare(profile, ['count'], 5)).toEqual({ busy: 4, inside: 2 })
})
