import { createChecker, type DatabaseRecord, RecordSchema } from '@dbcluster/protocol'
import { describe, expect, test } from '@jest/globals'
import fc from 'fast-check'
import { withDecree, withTombstone } from '../src/changes.js'
import { canonicalText, formerSettingValues, inheritedOrigin, settingsOf, settingValuesOf } from '../src/index.js'
import { withSettings, withSettingsKept } from '../src/settings.js'
import { clusterIdOf, decreeOf } from './arbitraries.js'
import { mergeRecords } from './merged.js'

const [A, B, C] = ['12D3A/1', '12D3B/1', '12D3C/1']
const FIRST = withDecree(undefined, A, { name: 'app_db', decree: decreeOf(0), established: true })

const merged = (a: DatabaseRecord, b: DatabaseRecord): DatabaseRecord => mergeRecords(a, b) as DatabaseRecord

/** The next generation, as a creation decides it. */
const succeeded = (record: DatabaseRecord, actor = A): DatabaseRecord => {
  const generation = record.decree.generation + 1
  const origin = inheritedOrigin(record)
  const decree = { ...decreeOf(0), generation, clusterId: clusterIdOf(generation), ...(origin && { origin }) }
  return withDecree(record, actor, { name: record.name, decree, established: true })
}

const node = fc.integer({ min: 0, max: 2 })
const change = fc.dictionary(fc.constantFrom('max_size', 'labels.a', 'labels.b'), fc.constantFrom(1, 2, null))
const step = fc.oneof(
  { weight: 4, arbitrary: fc.record({ at: node, change }) },
  { weight: 3, arbitrary: fc.record({ at: node, from: node }) },
  { weight: 1, arbitrary: fc.record({ at: node, end: fc.constantFrom('delete', 'makeWay', 'succeed') }) },
)

/** Three of the records that nodes had while they changed settings, ended generations and exchanged their records. */
const threeRecords = fc
  .tuple(fc.array(step, { maxLength: 30, size: 'max' }), fc.tuple(fc.nat(), fc.nat(), fc.nat()))
  .map(([steps, picks]) => {
    const now = [FIRST, FIRST, FIRST]
    const seen = [FIRST]
    for (const one of steps) {
      const [record = FIRST, actor = A] = [now[one.at], [A, B, C][one.at]]
      let next: DatabaseRecord
      if ('change' in one) next = withSettings(record, actor, one.change)
      else if ('from' in one) next = merged(record, now[one.from] ?? FIRST)
      else if (one.end === 'succeed') next = succeeded(record, actor)
      else next = withTombstone(one.end === 'delete' ? record : withSettingsKept(record), actor)
      now[one.at] = next
      seen.push(next)
    }
    return picks.map((pick) => structuredClone(seen[pick % seen.length] ?? FIRST))
  })

describe('settings in a merge', () => {
  test('it is commutative, associative and idempotent, and its result passes the schema (I2)', () => {
    const checker = createChecker(RecordSchema)
    const same = (a: DatabaseRecord, b: DatabaseRecord): void => expect(canonicalText(a)).toBe(canonicalText(b))
    fc.assert(
      fc.property(threeRecords, ([a = FIRST, b = FIRST, c = FIRST]) => {
        const both = merged(a, b)
        same(both, merged(b, a))
        same(merged(both, c), merged(a, merged(b, c)))
        expect(merged(both, structuredClone(b))).toBe(both)
        expect(merged(a, structuredClone(a))).toBe(a)
        expect(checker.is(both)).toBe(true)
      }),
      { numRuns: 500 },
    )
  })

  test('concurrent changes of different keys all survive', () => {
    const base = withSettings(FIRST, A, { read_only: true, 'labels.old': 'x' })
    const one = withSettings(base, A, { max_size: 5, 'labels.a': '1', read_only: null })
    const other = withSettings(base, B, { protected: true, 'labels.b': '2', 'labels.old': null })
    const expected = { maxSizeBytes: 5, readOnly: false, protected: true, labels: { a: '1', b: '2' } }
    expect(settingsOf(merged(one, other))).toEqual(expected)
    expect(settingsOf(merged(merged(other, one), base))).toEqual(expected)
  })

  test('a change wins over all values that its node has seen, and a removal leaves nothing behind', () => {
    const conflict = merged(withSettings(FIRST, B, { max_size: 1 }), withSettings(FIRST, C, { max_size: 2 }))
    expect(settingsOf(merged(conflict, withSettings(conflict, A, { max_size: 3 }))).maxSizeBytes).toBe(3)
    expect(merged(conflict, withSettings(conflict, A, { max_size: null })).settings?.entries).toEqual([])
  })

  test('a change that changes nothing leaves the record as it is', () => {
    expect(withSettings(FIRST, A, { read_only: null })).toBe(FIRST)
    expect(withSettingsKept(FIRST)).toBe(FIRST)
  })
})

describe('settings and generations', () => {
  const limited = withSettings(FIRST, A, { max_size: 5 })

  test('a name that is deleted and created again has none, also after a late change of the old database', () => {
    const again = merged(succeeded(withTombstone(limited, A)), withSettings(limited, B, { read_only: true }))
    expect(settingValuesOf(again)).toBeUndefined()
    expect(formerSettingValues(again, 1)).toEqual({ max_size: 5, read_only: true })
    expect(settingValuesOf(merged(withSettings(again, A, { protected: true }), limited))).toEqual({ protected: true })
  })

  test('a replacement inherits them, also those that its node did not know', () => {
    expect(settingValuesOf(merged(succeeded(succeeded(FIRST, B)), limited))).toEqual({ max_size: 5 })
  })

  test('they outlive the deletion for an import, and no later one', () => {
    const imported = succeeded(withTombstone(withSettingsKept(limited), A))
    expect(settingValuesOf(imported)).toEqual({ max_size: 5 })
    expect(settingValuesOf(succeeded(withTombstone(imported, A)))).toBeUndefined()
  })
})
