import { MetadataTable } from '@dbcluster/metadata'
import { type DatabaseRecord, type SettingValues, toDbClusterError } from '@dbcluster/protocol'
import { recordOf } from '@dbcluster/query/test-world'
import { describe, expect, test } from '@jest/globals'
import { type InstallRequest, planInstall, type Situation } from '../src/install/plan.js'

const NOW_MS = 1_000
const LATER = NOW_MS + 1

const prod = (settings: SettingValues = {}, decree: Partial<DatabaseRecord['decree']> = {}): DatabaseRecord => {
  const plain = recordOf('app_prod')
  const record = { ...plain, decree: { ...plain.decree, ...decree } }
  const table = new MetadataTable({ actor: 'test' })
  table.merge([record])
  return table.putSettings('app_prod', settings) ?? record
}

const REQUESTS = {
  import: { kind: 'import' },
  'import --replace': { kind: 'import', replace: true },
  restore: { kind: 'restore', source: 'pr' },
  'restore --replace': { kind: 'restore', source: 'pr', replace: true },
  'restore as itself': { kind: 'restore', source: 'prod' },
  'restore as itself --replace': { kind: 'restore', source: 'prod', replace: true },
  'restore-all': { kind: 'restore', source: 'prod', isFromNetwork: true },
  branch: { kind: 'branch', source: 'pr' },
  'branch --expires': { kind: 'branch', source: 'pr', expiresAtMs: 7_000 },
  promote: { kind: 'promote', source: 'pr', replace: true },
} satisfies Record<string, Partial<InstallRequest>>
type Name = keyof typeof REQUESTS

const plan = (name: Name, more: Partial<Situation> = {}) =>
  planInstall({
    request: { target: 'prod', replace: false, ...REQUESTS[name] },
    caller: { app: 'app', scope: 'admin', subject: 'test' },
    source: {},
    target: undefined,
    seenGeneration: more.target?.decree.generation ?? 0,
    quota: { limit: 0, used: 0 },
    maxSizeBytes: 0,
    nowMs: NOW_MS,
    ...more,
  })

/** What the plan replaces, or the code of its refusal. */
const outcome = (name: Name, more: Partial<Situation>) => {
  try {
    return plan(name, more).replaces
  } catch (error) {
    return toDbClusterError(error).code.replace('DATABASE_', '')
  }
}

describe('each source against each target', () => {
  const TARGETS: readonly Partial<Situation>[] = [
    {},
    { target: prod(), hasTables: false },
    { target: prod(), hasTables: true },
    { target: prod({ protected: true }), hasTables: false },
    { target: prod({ protected: true }), hasTables: true },
    { target: prod({ read_only: true }), hasTables: false },
    { target: prod({ read_only: true }), hasTables: true },
  ]
  // biome-ignore format: a table
  test.each([
    //                              absent       empty        filled       protected: empty, filled  read-only: empty, filled
    ['import',            'admin', ['empty',     'empty',     'CONFLICT',  'empty',     'CONFLICT',  'READ_ONLY', 'READ_ONLY']],
    ['import',            'write', ['empty',     'empty',     'CONFLICT',  'empty',     'CONFLICT',  'READ_ONLY', 'READ_ONLY']],
    ['import --replace',  'admin', ['empty',     1,           1,           'PROTECTED', 'PROTECTED', 'READ_ONLY', 'READ_ONLY']],
    ['import --replace',  'write', ['empty',     'FORBIDDEN', 'FORBIDDEN', 'FORBIDDEN', 'FORBIDDEN', 'FORBIDDEN', 'FORBIDDEN']],
    ['restore',           'admin', ['empty',     'empty',     'CONFLICT',  'empty',     'CONFLICT',  'READ_ONLY', 'READ_ONLY']],
    ['restore-all',       'admin', ['empty',     'empty',     'CONFLICT',  'empty',     'CONFLICT',  'READ_ONLY', 'READ_ONLY']],
    ['restore --replace', 'admin', ['empty',     1,           1,           'PROTECTED', 'PROTECTED', 'READ_ONLY', 'READ_ONLY']],
    ['branch',            'write', ['empty',     'empty',     'CONFLICT',  'PROTECTED', 'PROTECTED', 'READ_ONLY', 'READ_ONLY']],
    ['branch',            'read',  [0,           'CONFLICT',  'CONFLICT',  'CONFLICT',  'CONFLICT',  'CONFLICT',  'CONFLICT']],
    ['branch --expires',  'admin', ['empty',     'empty',     'CONFLICT',  'PROTECTED', 'PROTECTED', 'READ_ONLY', 'READ_ONLY']],
    ['branch --expires',  'write', [0,           'CONFLICT',  'CONFLICT',  'CONFLICT',  'CONFLICT',  'CONFLICT',  'CONFLICT']],
    ['promote',           'admin', ['NOT_FOUND', 1,           1,           'PROTECTED', 'PROTECTED', 'READ_ONLY', 'READ_ONLY']],
  ] as const)('%s with the scope %s', (name, scope, expected) => {
    const caller = { app: 'app', scope, subject: 'test' }
    expect(TARGETS.map((target) => outcome(name, { caller, ...target }))).toEqual(expected)
  })
})

describe('the first settings', () => {
  const PLAIN = {
    max_size: 9e6,
    read_only: true,
    protected: true,
    hibernation_timeout: 5,
    'labels.plan': 'pro',
  } as const
  const WITH_LINEAGE = { ...PLAIN, 'labels.branch_of': 'main', 'labels.restored_from': 'first' }
  const COPY = { ...PLAIN, 'labels.restored_from': 'pr' }
  const source = { settings: { ...WITH_LINEAGE, expires_at: LATER } }
  const configured = prod({ max_size: 1e6, expires_at: 5_000 })
  const OF_PR = { 'labels.branch_of': 'pr' }

  test.each<[Name, string, DatabaseRecord | undefined, SettingValues]>([
    ['restore', 'no database', undefined, COPY],
    ['restore', 'a blank database', prod(), COPY],
    ['restore', 'a configured database', configured, { expires_at: 5_000 }],
    ['restore --replace', 'a blank database', prod(), {}],
    ['restore --replace', 'a configured database', configured, {}],
    ['restore as itself', 'no database', undefined, WITH_LINEAGE],
    ['restore as itself --replace', 'a blank database', prod(), WITH_LINEAGE],
    ['restore as itself --replace', 'a configured database', configured, {}],
    ['restore-all', 'no database', undefined, source.settings],
    ['import', 'a configured database', configured, { expires_at: 5_000 }],
    ['import', 'an expired database', prod({ expires_at: NOW_MS }), {}],
    ['import --replace', 'a configured database', configured, {}],
    ['branch', 'no database', undefined, { ...OF_PR, max_size: 9e6 }],
    ['branch', 'a configured database', configured, { ...OF_PR, expires_at: 5_000 }],
    ['branch --expires', 'a configured database', configured, { ...OF_PR, expires_at: 7_000 }],
    ['promote', 'a blank database', prod(), {}],
    ['promote', 'a configured database', configured, {}],
  ])('of %s onto %s', (...[name, , target, settings]) => {
    expect(plan(name, { source, target }).settings).toEqual(settings)
  })

  test.each(['restore --replace', 'branch', 'promote'] as const)('of %s keep the binding of arguments', (name) => {
    const settings = { integer_arguments: true } as const
    expect(plan(name, { source: { settings }, target: configured }).settings).toMatchObject(settings)
  })

  test('have no expiry that has passed', () => {
    expect(plan('restore-all', { source, nowMs: LATER }).settings).toEqual(WITH_LINEAGE)
  })
})

test('foreign keys go with the data, and a file without the setting leaves it to the target', () => {
  const [on, off] = [prod(), prod({}, { foreignKeys: false })]
  for (const name of ['restore', 'restore --replace', 'branch', 'promote'] as const) {
    expect(plan(name, { source: { foreignKeys: false }, target: on }).foreignKeys).toBe(false)
    expect(plan(name, { source: { foreignKeys: true }, target: off }).foreignKeys).toBe(true)
  }
  expect(plan('import --replace', { target: off }).foreignKeys).toBe(false)
  expect(plan('import').foreignKeys).toBeUndefined()
})

const large = { usedBytes: 101 }
const full = { limit: 1, used: 1 }
test.each<[Name, string, Partial<Situation>, string | number]>([
  ['promote', 'after another replacement', { target: prod({}, { generation: 2 }), seenGeneration: 1 }, 'CONFLICT'],
  ['restore --replace', 'after a deletion', { seenGeneration: 1 }, 'CONFLICT'],
  [
    'restore --replace',
    'after an import',
    { target: prod({}, { seed: 'a'.repeat(32) }), seenGeneration: 0 },
    'CONFLICT',
  ],
  ['restore --replace', 'after a request has created the name', { target: prod(), seenGeneration: 0 }, 'empty'],
  ['import', 'beyond the quota', { quota: full }, 'QUOTA_EXCEEDED'],
  ['import --replace', 'at the quota', { quota: full, target: prod() }, 1],
  ['import', 'above the limit of the node', { source: large, maxSizeBytes: 100 }, 'FULL'],
  ['promote', 'above the limit of the target', { source: large, target: prod({ max_size: 100 }) }, 'FULL'],
  ['branch', 'above the limit of the source', { source: { ...large, settings: { max_size: 100 } } }, 'FULL'],
  ['restore', 'above its own limit', { source: { ...large, settings: { max_size: 100 } } }, 'empty'],
])('%s %s', (...[name, , situation, expected]) => {
  expect(outcome(name, situation)).toBe(expected)
})

test.each<[Name, Partial<Situation>, string]>([
  ['branch', { source: { ...large, settings: { max_size: 100 } } }, 'db set app_pr max_size'],
  ['promote', { source: large, target: prod({ max_size: 100 }) }, 'db set app_prod max_size'],
  ['import', { source: large, maxSizeBytes: 100 }, 'first create the database'],
])('a %s that is too large names the limit that can be raised', (name, situation, advice) => {
  expect(() => plan(name, situation)).toThrow(expect.objectContaining({ hint: expect.stringContaining(advice) }))
})
