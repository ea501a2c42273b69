import type { KeyGrant } from '@dbcluster/protocol'
import { expect, test } from '@jest/globals'
import { leastOf } from '../src/network/network-record.js'

const GRANT: KeyGrant = { app: 'shop', scope: 'read', hash: 'a', mayCreate: false, createdAtMs: 1, createdBy: 'x' }
const key = (grant: Partial<KeyGrant>, revoked = false) => ({ id: 'k', grant: { ...GRANT, ...grant }, revoked })

test('a key keeps only the rights that all records of its network give it', () => {
  expect(leastOf([key({}, true), key({})]).revoked).toBe(true)
  expect(leastOf([key({ databases: ['a'] }), key({ databases: ['a', 'erased'] })]).grant?.databases).toEqual(['a'])
})

test('a key that has taken the record of a revoked one stays valid', () => {
  const later = key({ reuse: { round: 1, id: 'k2' } })
  expect(leastOf([key({}, true), later, key({})])).toEqual(later)
})
