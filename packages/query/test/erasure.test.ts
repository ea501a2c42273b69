import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { judge, quarantineLeft } from '@dbcluster/admin'
import { Eraser, findCopies, isErased, nextOwners, ownersOf } from '@dbcluster/jobs'
import { COPY_OF, inheritedSources, MetadataTable } from '@dbcluster/metadata'
import type { DatabaseRecord, Decree, NodeRecord } from '@dbcluster/protocol'
import { Remains, type Remnant } from '@dbcluster/rqlite'
import { expect, test } from '@jest/globals'
import { silentLogger } from './support/logger.js'
import { createWorld, HERE, recordOf } from './support/world.js'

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

/** `+a` creates, `a>b` branches, `a>>b` promotes, `-a` deletes, and `!a` erases. */
test.each([
  ['copies of copies', '+a a>b b>c -b', 'b,c', 'b,c'],
  ['a name that it has used twice', '+a a>b -b a>b', 'b', 'b'],
  ['a copy of an erased copy whose name is in use again', '+a a>b b>c !b +b', 'c', 'c'],
  ['no database that it was promoted over', '+p p>a a>>p', '', 'p'],
  ["no copy whose name has another customer's backups", '+a +b -b a>b', '', 'b'],
  ['a copy whose name had an erased customer', '+a +b !b a>b', 'b', 'b'],
  ['no branch of an earlier owner of a name', '+a +s s>k -s a>s -s a>s', '', 'k,s'],
  ['no copy that now holds another customer', '+a +b a>s b>>s s>k', '', 'k,s'],
  ['not the original that came back from it', '+c c>a !c a>c', '', 'c'],
])('the erasure of a with copies takes %s', (_, steps, taken, listed) => {
  const table = new MetadataTable({ actor: `${HERE}/1` })
  const find = (database: string) => table.database(`app_${database}`)
  for (const step of steps.split(' ')) {
    const [source = '', sign, target = ''] = step.split(/(\W+)/)
    const [before, full] = [find(target), `app_${target}`]
    const generation = before?.decree.generation ?? 0
    if (sign === '-' || sign === '!') {
      table.putTombstone(full)
      if (sign === '!') table.putErasure(full, { generation, pending: [] })
      continue
    }
    const settings = { [COPY_OF]: source, ...(sign === '>' && { 'labels.branch_of': source }) }
    const decree = {
      ...recordOf(name).decree,
      ...{
        generation: generation + 1,
        clusterId: String(generation).repeat(32),
        earlierSources: inheritedSources(before) ?? [],
      },
      ...(sign === '>>' && { origin: generation }),
      ...(sign !== '+' && { settings, ...nextOwners(find, { source, target }) }),
    }
    table.putDecree({ name: full, decree, established: true })
  }
  const records = table.databases('app_')
  expect(records.flatMap((record) => (ownersOf(record).includes('a') ? record.name.slice(4) : [])).join()).toBe(taken)
  expect(String(findCopies(records, 'a').map(({ database }) => database))).toBe(listed)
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
  ['one of three replicas of a deleted database', 'goes', ended, { ...living, deleted: true }, THREE],
  ['the only replica of a deleted database', 'kept', ended, { ...recordOf(name), deleted: true }, THREE],
  ['a replica that differed from its cluster', 'kept', { ...moved, isReplaced: false }, living, THREE],
  ['a replica without a record', 'kept', moved, undefined, THREE],
])('in the quarantine of a drained node, %s %s', (_, verdict, remnant, record, up) => {
  expect(judge(remnant, record, new Set(up))).toBe(verdict)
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
    ...{ peerId: HERE, logger: silentLogger },
  })
  try {
    eraser.start()
    await looked
    await eraser.stop()
    expect(await quarantineLeft(remains, coordinator)).toEqual({ waiting, kept: [name] })
  } finally {
    rmSync(dataDir, { recursive: true })
  }
})
