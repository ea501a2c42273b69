import type { DatabaseRecord, Decree } from '@dbcluster/protocol'
import { expect, test } from '@jest/globals'
import { templatesOf } from '../src/index.js'

const recordOf = (decree: Partial<Decree>, more: Partial<DatabaseRecord> = {}): DatabaseRecord =>
  ({ decree: { generation: 1, clusterId: 'c'.repeat(32), ...decree }, established: true, ...more }) as DatabaseRecord

const REPLACED = recordOf({ generation: 2, origin: 1 })
const LATER = recordOf({ generation: 2 }, { lifeEnd: { generation: 1, atMs: 1 } })

test.each([
  ['a sign-up', { templateGeneration: 1 }],
  ['a copy', { branchPoints: [{ database: 'acme', generation: 1 }] }],
  ['a database of an earlier release', {}],
])('the template of %s stays through a replacement, and is no later database of its name', (_, decree) => {
  const copy = recordOf({ template: 'acme', ...decree })
  expect(templatesOf(copy, () => REPLACED)).toEqual([{ database: 'acme', record: REPLACED }])
  expect(templatesOf(copy, () => LATER)).toEqual([{ database: 'acme', record: undefined }])
})
