import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { answerQuarantine, copiedElsewhere, judge, type OtherCopiesComponents, quarantineLeft } from '@dbcluster/admin'
import { COPY_OF, inheritedSources, MetadataTable } from '@dbcluster/metadata'
import { type DatabaseRecord, type Decree, LEVEL, type NodeRecord, sharedLogName } from '@dbcluster/protocol'
import { silentLogger } from '@dbcluster/query/test-logger'
import { createWorld, HERE, recordOf } from '@dbcluster/query/test-world'
import { Remains, type Remnant } from '@dbcluster/rqlite'
import { expect, test } from '@jest/globals'
import { findCopies } from '../src/erasure/find-copies.js'
import { isErased } from '../src/erasure/is-erased.js'
import { goesWith, nextAncestors } from '../src/erasure/owners.js'
import { Eraser } from '../src/index.js'

const [name, next] = ['app_acme', 'app_acme.next']
const withDecree = (of: string, decree: Partial<Decree>): DatabaseRecord => {
  const record = recordOf(of)
  return { ...record, decree: { ...record.decree, ...decree } }
}

/** Generation 2 is erased. Generation 4 lives, and 5 is about to replace it. */
test.each<[string, Remnant, boolean, boolean]>([
  ['an erased generation', { name, clusterId: 'old', generation: 2 }, true, true],
  ['a later generation that has ended', { name, clusterId: 'three', generation: 3 }, false, false],
  ['the living database', { name, clusterId: 'four' }, false, false],
  ['its successor', { name: next, clusterId: 'five' }, false, false],
  ['a successor that failed', { name: next, clusterId: 'old', generation: 3 }, true, false],
  ['a replica that was moved away', { name, clusterId: 'old' }, true, false],
])(
  'whether an erasure covers the directory of %s, before and after this node has done it',
  (_, remnant, ...expected) => {
    const successor = withDecree(next, { generation: 5, clusterId: 'five', replaces: 4 })
    const covers = (pending: string[]): boolean => {
      const record = { ...withDecree(name, { generation: 4, clusterId: 'four' }), erasure: { generation: 2, pending } }
      return isErased(remnant, { record, successor, peerId: HERE })
    }
    expect([covers([HERE]), covers([])]).toEqual(expected)
  },
)

test('copies are found through deleted and erased ones, and an erasure keeps no other setting', () => {
  const table = new MetadataTable({ actor: `${HERE}/1` })
  const make = (database: string, settings: NonNullable<Decree['settings']>) =>
    table.putDecree({ name: `app_${database}`, decree: { ...recordOf(name).decree, settings }, established: true })
  make('acme', { [COPY_OF]: 'grandchild' })
  make('erased', { [COPY_OF]: 'acme', 'labels.owner': 'Alice' })
  make('deleted', { 'labels.branch_of': 'acme' })
  make('grandchild', { [COPY_OF]: 'erased' })
  make('other', { [COPY_OF]: 'template' })
  for (const one of ['app_erased', 'app_deleted']) table.putTombstone(one)
  expect(JSON.stringify(table.putErasure('app_erased', { generation: 1, pending: [] })?.settings)).not.toContain(
    'Alice',
  )
  expect(findCopies(table.databases('app_'), 'acme')).toEqual([
    { database: 'deleted', deleted: true },
    { database: 'grandchild', deleted: false },
  ])
})

/** `+a` creates, `a>b` branches, `a>>b` promotes, `a1>b` restores generation 1, `-a` deletes, `!a` erases, and `~a` makes independent. */
const play = (steps: string, level: 5 | 6): string[] => {
  const table = new MetadataTable({ actor: `${HERE}/1` })
  const find = (database: string) => table.database(`app_${database}`)
  for (const step of steps.split(' ')) {
    const [, source = '', past, sign, target = ''] = /^([a-z]?)(\d?)(\W+)(.)$/.exec(step) ?? []
    const [before, full] = [find(target), `app_${target}`]
    const generation = before?.decree.generation ?? 0
    if (sign === '~') table.putSettings(full, { 'labels.branch_of': null })
    if (sign === '-' || sign === '!') table.putTombstone(full)
    if (sign === '!') table.putErasure(full, { generation, pending: [] })
    if (sign !== '+' && source === '') continue
    const settings = { [COPY_OF]: source, ...(sign === '>' && { 'labels.branch_of': source }) }
    const copied = Number(past || find(source)?.decree.generation)
    const ancestors = nextAncestors(find, { source, generation: copied, target })
    const owners = ancestors.flatMap(({ database, partly }) => (partly ? [] : database))
    const decree = {
      ...recordOf(name).decree,
      ...{
        generation: generation + 1,
        clusterId: String(generation).repeat(32),
        earlierSources: inheritedSources(before) ?? [],
      },
      ...(sign === '>>' && { origin: generation }),
      ...(sign === '>' && !past && { branchPoint: { generation: copied, dataVersion: 1 } }),
      ...(sign !== '+' && { settings, ...(level === 6 ? { ancestors } : { owners }) }),
    }
    table.putDecree({ name: full, decree, established: true })
  }
  const records = table.databases('app_')
  const taken = records.flatMap((record) => (goesWith(find, record, 'a') ? record.name.slice(4) : []))
  return [taken.join(), String(findCopies(records, 'a').map(({ database }) => database))]
}

test.each([
  ['copies of copies', '+a a>b b>c -b', 'b,c', 'b,c'],
  ['a name that it has used twice', '+a a>b -b a>b', 'b', 'b'],
  ['a copy of a copy whose name it has used again', '+a a>b b>c -b a>b', 'b,c', 'b,c'],
  ['a copy of a copy that is erased', '+a a>b b>c !b', 'b,c', 'c'],
  ['no copy of a copy whose labels have gone with its name', '+a a>b b>c !b +b', '', 'c'],
  ['no database that it was promoted over', '+p p>a a>>p', '', 'p'],
  ["no copy whose name has another customer's backups", '+a +b -b a>b', '', 'b'],
  ['a copy whose name had an erased customer', '+a +b !b a>b', 'b', 'b'],
  ['no branch of an earlier owner of a name', '+a +s s>k -s a>s -s a>s', '', 'k,s'],
  ['no copy that now holds another customer', '+a +b a>s b>>s s>k', '', 'k,s'],
  ['not the original that came back from it', '+c c>a !c a>c', '', 'c'],
  ['a copy that was restored after its deletion', '+a -a a1>b', 'b', 'b'],
  ['a copy from before a promotion over it', '+a a>b +p p>>a', 'b', 'b'],
  ['no copy of an earlier database of its name', '+a -a a1>b +a a>c', 'c', 'b,c'],
  ['no earlier database of its name that was restored later', '+a -a +a a1>b b>c', '', 'b,c'],
  ['no copy whose name has the backups of such a database', '+a a>b -b -a +a a>b', '', 'b'],
  ['no backup of another network', '+a a0>b', '', 'b'],
  ['no branch of a copy that was made independent later', '+a a>b b>c ~b', '', 'b,c'],
  ['no such branch under a name that its own copy had', '+a a>c -c a>b b>c ~b', '', 'b,c'],
  ['no such branch when the name of that copy is used again', '+a a>b b>c ~b !b a>b', 'b', 'b,c'],
])('the erasure of a with copies takes %s', (_, steps, taken, listed) => {
  expect([play(steps, 6), play(steps, 5)]).toEqual(Array(2).fill([taken, listed]))
})

test('a restored copy of a name that was used again stays, if its decree has only names', () => {
  expect([6, 5].map((level) => play('+a -a +a a2>b', level as 5 | 6)[0])).toEqual(['b', ''])
})

const THREE = ['nodeA', 'nodeB', 'nodeC']
const living = recordOf(name, THREE)
const moved: Remnant = { name, clusterId: living.decree.clusterId, isReplaced: true }
const ended: Remnant = { name, clusterId: living.decree.clusterId, generation: 1 }

test.each<[string, string, Remnant, DatabaseRecord | undefined, readonly string[]]>([
  ['a moved replica', 'goes', moved, living, THREE],
  ['a moved replica while a node is down', 'waits', moved, living, ['nodeA', 'nodeB']],
  ['a moved replica while the others start', 'waits', moved, { ...living, replicas: {} }, THREE],
  ['a moved replica of a database that was deleted since', 'goes', moved, { ...living, deleted: true }, []],
  ['a replica of a deleted database with another copy', 'goes', { ...ended, clusterId: 'copied' }, living, THREE],
  ['the last of three replicas of a deleted database', 'kept', ended, { ...living, deleted: true }, THREE],
  ['a replica that differed from its cluster', 'kept', { ...moved, isReplaced: false }, living, THREE],
  ['a replica without a record', 'kept', moved, undefined, THREE],
  ['a deleted shared log', 'goes', { ...ended, name: sharedLogName(THREE) }, { ...living, deleted: true }, THREE],
])('in the quarantine of a drained node, %s %s', (_, verdict, remnant, record, up) => {
  expect(judge(remnant, record, { others: new Set(up), copied: new Set(['copied']) })).toBe(verdict)
})

test.each([
  ['keeps a replica that is as new', {}, 7, false, true],
  ['keeps an older replica', {}, 6, false, false],
  ['keeps a damaged replica', { isDamaged: true }, 7, false, false],
  ['is being drained too', { draining: true }, 7, false, false],
  ['keeps an older replica, and the store has the last copy', {}, 6, true, true],
])('another node that %s: a deleted database has another copy', async (_, info, index, isStored, hasCopy) => {
  const nodeOf = (peerId: string, position: object, network: object = {}) =>
    ({
      coordinator: {
        level: LEVEL,
        roster: { members: [{ peerId: 'other' }] },
        nodes: () => [{ peerId: 'other', info: { value: info } }],
      },
      network: { peerId, connectedPeers: () => ['other'], ...network },
      removedReplicas: {
        list: async () => [{ clusterId: 'c', position: { recovery: 0, ...position } }],
        isSound: async () => !('isDamaged' in info),
      },
      backups: { hasLastCopy: () => isStored },
    }) as unknown as OtherCopiesComponents
  const request = (_to: string, _protocol: string, payload: Uint8Array) =>
    answerQuarantine(nodeOf('other', { index }), payload)
  expect((await copiedElsewhere(nodeOf(HERE, { index: 7 }, { request }))).has('c')).toBe(hasCopy)
})

test.each([
  [{ draining: true, databases: 0 }, 0],
  [{ draining: true, databases: 1 }, 1],
  [{ databases: 0 }, 1],
])('a node with %j leaves %i moved replicas in quarantine, and keeps a copy that differed', async (value, waiting) => {
  const dataDir = mkdtempSync(join(tmpdir(), 'dbcluster-drain-'))
  for (const [id, mark] of Object.entries({ aaaaaa: { replaced: true }, bbbbbb: {} })) {
    const directory = join(dataDir, 'quarantine', `${name}.2026-01-01T00-00-00-000Z.${id}`)
    mkdirSync(directory, { recursive: true })
    writeFileSync(join(directory, 'member.json'), JSON.stringify({ clusterId: moved.clusterId, raftId: 'r' }))
    writeFileSync(join(directory, 'removed.json'), JSON.stringify(mark))
  }
  const { coordinator, network } = createWorld({ records: [living] }).components
  const remains = new Remains(dataDir)
  let onLook = (): void => undefined
  const looked = new Promise<void>((resolve) => {
    onLook = resolve
  })
  const nodes = (): readonly NodeRecord[] => {
    onLook()
    return [{ peerId: HERE, info: { value } } as NodeRecord]
  }
  const eraser = new Eraser({
    coordinator: { ...coordinator, nodes, records: () => [], onChanged: () => () => undefined },
    ...{ network, remains, backups: undefined, jobs: { erase: async () => undefined } },
    ...{ peerId: HERE, logger: silentLogger, pageLogs: { settle: async () => undefined } },
    removedReplicas: { list: async () => [], verify: async () => true, isSound: async () => true },
  })
  try {
    eraser.start()
    await looked
    await eraser.stop()
    const left = (logs: readonly string[]) =>
      quarantineLeft(
        remains,
        { ...coordinator, records: () => logs.map((log) => recordOf(log)) },
        { peerId: HERE, copied: new Set() },
      )
    expect(await left([sharedLogName(['other'])])).toEqual({ waiting, kept: [name] })
    expect(await left([sharedLogName([HERE])])).toEqual({ waiting: waiting + 1, kept: [name] })
  } finally {
    rmSync(dataDir, { recursive: true })
  }
})

test('an erasure deletes the shared logs in quarantine, and no other database', async () => {
  const dataDir = mkdtempSync(join(tmpdir(), 'dbcluster-erase-log-'))
  for (const one of [sharedLogName(THREE), 'app_other'])
    mkdirSync(join(dataDir, 'quarantine', `${one}.2026-01-01T00-00-00-000Z.aaaaaa`), { recursive: true })
  const erased = { ...living, deleted: true, erasure: { generation: 1, pending: [HERE] } }
  const { coordinator, network } = createWorld({ records: [] }).components
  const remains = new Remains(dataDir)
  const eraser = await new Promise<Eraser>((resolve) => {
    const ask = async () => resolve(started) as never
    const started: Eraser = new Eraser({
      coordinator: { ...coordinator, ask, records: () => [erased], onChanged: () => () => undefined },
      ...{ network, remains, backups: undefined, jobs: { erase: async () => undefined } },
      ...{ peerId: HERE, logger: silentLogger, pageLogs: { settle: async () => undefined } },
      removedReplicas: { list: async () => [], verify: async () => true, isSound: async () => true },
    })
    started.start()
  })
  await eraser.stop()
  const left = await remains.list()
  rmSync(dataDir, { recursive: true })
  expect(left.map((one) => one.name)).toEqual(['app_other'])
})
