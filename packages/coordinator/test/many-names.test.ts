import { createMemoryDisk, createMemoryStore, MetadataTable } from '@dbcluster/metadata'
import type { AcceptorEntry, DatabaseRecord, NodeMessageType } from '@dbcluster/protocol'
import { describe, expect, test } from '@jest/globals'
import { loadMemory } from '../src/shell/memory.js'
import { EMPTY_MEMORY, isA, type Letter, LocalCluster, memberOf, rosterOf } from './support/local-cluster.js'
import { sleeper, startWith } from './support/sleepers.js'

const MEMBERS = ['NodeA', 'NodeB', 'NodeC']
const NAMES = Array.from({ length: 2_000 }, (_, at) => `app_db${at}`)
const PAGES = 10

const entryOf = (name: string): AcceptorEntry => ({
  name,
  generation: 1,
  promised: { round: 1, proposer: 'NodeA' },
  deleted: false,
})

/** Each member lacks another third of the names, so a copy needs two of them. */
const startMember = (cluster: LocalCluster, peerId: string): void => {
  const acceptors = NAMES.filter((_, at) => at % 3 !== MEMBERS.indexOf(peerId)).map(entryOf)
  cluster.add(peerId, { ...EMPTY_MEMORY, acceptors, roster: rosterOf(MEMBERS) })
}

const crowded = (): LocalCluster => {
  const cluster = new LocalCluster()
  for (const peerId of MEMBERS) startMember(cluster, peerId)
  cluster.run()
  return cluster
}

const sent = (cluster: LocalCluster, type: NodeMessageType): number =>
  [...cluster.nodes.values()].flatMap((node) => node.all('send')).filter(({ message }) => message.type === type).length

const remembered = (cluster: LocalCluster, peerId: string): number => cluster.node(peerId).core.acceptors.all().length

/** Each page and each confirmation of one takes this long, until the condition holds. */
const slowly = (cluster: LocalCluster, delayMs: number, isDone: () => boolean): void => {
  const isPage = (letter: Letter): boolean => isA('NODE_ACCEPTOR_PAGE')(letter) || isA('NODE_ACCEPTOR_STORED')(letter)
  cluster.hold = isPage
  for (let pages = 0; pages < 3 * PAGES && !isDone(); pages += 1) {
    cluster.pass(delayMs)
    for (const letter of cluster.held.splice(0)) cluster.deliver(letter)
    cluster.run()
  }
}

describe('a change of the roster with many names', () => {
  test('ends although each page takes longer than a small change may, and one member does the work', () => {
    const cluster = crowded()
    const newcomer = cluster.add('NodeD', EMPTY_MEMORY)
    slowly(cluster, 1_500, () => newcomer.core.admitted)
    expect(newcomer.core.admitted).toBe(true)
    expect(remembered(cluster, 'NodeD')).toBe(NAMES.length)
    expect(sent(cluster, 'NODE_ACCEPTOR_STORE')).toBe(PAGES)
  })

  test('goes on from the page that was lost', () => {
    const cluster = crowded()
    let stores = 0
    cluster.hold = (letter) => isA('NODE_ACCEPTOR_STORE')(letter) && ++stores === PAGES - 1
    const newcomer = cluster.add('NodeD', EMPTY_MEMORY)
    cluster.run()
    expect(newcomer.core.admitted).toBe(false)
    // The proposer's retry is not overtaken by a second copy.
    cluster.pass(5_000)
    expect(newcomer.core.admitted).toBe(true)
    expect(remembered(cluster, 'NodeD')).toBe(NAMES.length)
    expect(stores).toBe(PAGES + 1)
  })

  test('is made again when the proposer dies in the middle, and restarts', () => {
    const cluster = crowded()
    let stores = 0
    cluster.hold = (letter) => isA('NODE_ACCEPTOR_STORE')(letter) && ++stores === 2
    const newcomer = cluster.add('NodeD', EMPTY_MEMORY)
    cluster.run()
    const proposer = cluster.held[0]?.from ?? ''
    cluster.drop(proposer)
    startMember(cluster, proposer)
    cluster.pass(8_000)
    expect(newcomer.core.admitted).toBe(true)
    expect(remembered(cluster, 'NodeD')).toBe(NAMES.length)
  })

  test('forgets a node however long the copy takes, and writes only what a member lacks', () => {
    const cluster = crowded()
    cluster.drop('NodeC')
    const node = cluster.node('NodeA')
    node.dispatch({ type: 'asked', askId: 'forget', request: { kind: 'forget', peerId: 'NodeC' } })
    slowly(cluster, 1_500, () => node.answers.has('forget'))
    expect(node.answers.get('forget')).toMatchObject({ ok: true })
    const writes = node.all('persist').filter(({ writes }) => writes[0]?.key.startsWith('acceptor/'))
    expect(writes).toHaveLength(Math.ceil(NAMES.length / 3))
  })

  test('recovers a network only after the last page of each survivor', () => {
    const cluster = new LocalCluster()
    const roster = rosterOf([...MEMBERS, 'NodeD', 'NodeE'])
    const node = cluster.add('NodeA', { ...EMPTY_MEMORY, roster })
    cluster.add('NodeB', { ...EMPTY_MEMORY, roster, acceptors: NAMES.map(entryOf) }).core.disk = 'current'
    cluster.run()
    node.dispatch({ type: 'asked', askId: 'recover', request: { kind: 'recoverNetwork' } })
    slowly(cluster, 1_000, () => node.answers.has('recover'))
    expect(node.answers.get('recover')).toMatchObject({ ok: true })
    expect(remembered(cluster, 'NodeA')).toBe(NAMES.length)
  })
})

describe('a network with many records', () => {
  const records = NAMES.map((name) => sleeper(name, 'Z'))
  const [FIRST = '', SECOND = ''] = NAMES
  const alike = (letters: string): LocalCluster => {
    const cluster = startWith(letters, records)
    for (const { core } of cluster.nodes.values()) for (const name of NAMES) core.acceptors.set(name, entryOf(name))
    cluster.pass(3_000)
    return cluster
  }
  /** How many votes went to other nodes in messages of this type. */
  const votesIn = (cluster: LocalCluster, type: 'NODE_ACCEPTOR_PAGE' | 'NODE_ACCEPTOR_STORE'): number =>
    [...cluster.nodes]
      .flatMap(([peerId, node]) => node.all('send').filter(({ to }) => to !== peerId))
      .reduce((sum, { message }) => sum + (message.type === type ? message.entries.length : 0), 0)
  const promised = { round: 7, proposer: 'NodeB' }

  test('gives a newcomer all votes and records, and members send only the pages that differ', () => {
    const cluster = alike('AB')
    cluster.node('NodeB').core.acceptors.set(FIRST, { ...entryOf(FIRST), promised })
    cluster.hold = isA('METADATA_DIGEST')
    const { core } = cluster.add('NodeD', EMPTY_MEMORY)
    cluster.pass(1_000)
    expect([core.admitted, core.acceptors.size, core.table.countUsable()]).toEqual([true, NAMES.length, NAMES.length])
    expect(core.acceptors.get(FIRST)?.promised).toEqual(promised)
    // Both members begin a copy, and one gives way.
    expect(votesIn(cluster, 'NODE_ACCEPTOR_PAGE')).toBeLessThanOrEqual((2 * NAMES.length) / PAGES)
  })

  test('gives a newcomer the revoked keys before its admission', () => {
    const cluster = alike('AB')
    cluster.node('NodeA').dispatch({ type: 'asked', askId: 'revoke', request: { kind: 'putKey', id: 'old' } })
    cluster.run()
    cluster.hold = isA('METADATA_DIGEST')
    const { core } = cluster.add('NodeD', EMPTY_MEMORY)
    cluster.pass(1_000)
    expect([core.admitted, core.table.key('old')?.revoked]).toEqual([true, true])
  })

  test('sends the remaining members only the pages that differ before it forgets a node', () => {
    const cluster = alike('ABC')
    const [node, other, last] = [cluster.node('NodeA'), cluster.node('NodeB').core, 'app_db999']
    cluster.drop('NodeC')
    cluster.hold = isA('METADATA_DIGEST')
    node.core.acceptors.set(FIRST, { ...entryOf(FIRST), promised })
    other.table.putSettings(last, { protected: true })
    node.dispatch({ type: 'asked', askId: 'forget', request: { kind: 'forget', peerId: 'NodeC' } })
    cluster.pass(1_000)
    expect(node.answers.get('forget')).toMatchObject({ ok: true })
    expect(other.acceptors.get(FIRST)?.promised).toEqual(promised)
    expect(node.core.table.database(last)).toEqual(other.table.database(last))
    expect(votesIn(cluster, 'NODE_ACCEPTOR_STORE')).toBeLessThan((3 * NAMES.length) / PAGES)
  })

  test('lets a node catch up although some update is in transit at each comparison', () => {
    const cluster = alike('AB')
    const { table } = cluster.node('NodeA').core
    cluster.hold = (letter) => {
      const { from, message } = letter
      if (from === 'NodeB' && message.type === 'METADATA_DIGEST') table.merge([sleeper(`app_new${table.size}`, 'Z')])
      return false
    }
    table.putSettings(FIRST, { protected: true })
    const { core } = cluster.restart('NodeB')
    cluster.run()
    expect(core.parts.sync.synced).toBe(false)
    cluster.pass(1_500)
    expect(core.parts.sync.synced).toBe(true)
    expect(core.table.database(FIRST)).toEqual(table.database(FIRST))
  })

  test('lists the entries of a bucket only if it differs twice in a row, which finds a lost update', () => {
    const cluster = alike('ABC')
    cluster.pass(20_000)
    const [node, { table }] = [cluster.node('NodeA'), cluster.node('NodeB').core]
    const before = sent(cluster, 'METADATA_ENTRIES')
    table.putSettings(SECOND, { protected: true })
    node.dispatch({
      type: 'messageReceived',
      from: 'NodeB',
      message: { type: 'METADATA_DIGEST', buckets: table.digest() },
    })
    expect(sent(cluster, 'METADATA_ENTRIES')).toBe(before)
    cluster.pass(30_000)
    for (const { core } of cluster.nodes.values()) expect(core.table.database(SECOND)).toEqual(table.database(SECOND))
  })
})

describe('a node with many sleeping replicas', () => {
  const assignment = { peerId: 'NodeA', raftId: 'a', host: 'h', httpPort: 1, raftPort: 2 }
  const clusterId = 'c'.repeat(32)
  const table = new MetadataTable({ actor: `NodeA/${memberOf('NodeA').incarnation}` })
  const recordOf = (name: string): readonly DatabaseRecord[] => {
    const { promised: ballot } = entryOf(name)
    const rest = { replicationFactor: 1, foreignKeys: true, rqliteMajor: 8, replicas: [assignment] }
    table.putDecree({ name, decree: { generation: 1, ballot, clusterId, ...rest }, established: true })
    const record = table.putReplicaState(name, { clusterId, status: 'stopped', run: 1 })
    return record === undefined ? [] : [record]
  }
  const records = NAMES.flatMap(recordOf)
  const saved = { generation: 1, clusterId, assignment, spawned: true, run: 1, asleep: true }
  const memory = { acceptors: [], records, replicas: NAMES.map((name) => ({ name, ...saved })) }
  const started = (): LocalCluster => {
    const cluster = new LocalCluster()
    cluster.add('NodeA', { ...memory, roster: rosterOf(['NodeA']) }, { maxDatabases: NAMES.length + 1 })
    cluster.pass(3_000)
    return cluster
  }
  /** Each reconciliation looks up the record of its replica. */
  const countLookups = (cluster: LocalCluster, work: () => void): number => {
    const { table: own } = cluster.node('NodeA').core
    const database = own.database.bind(own)
    let lookups = 0
    own.database = (name) => {
      lookups += 1
      return database(name)
    }
    work()
    return lookups
  }

  test('has no deadline for them, and visits none while it idles', () => {
    const cluster = started()
    expect(cluster.node('NodeA').core.parts.replicas.deadlineCount).toBe(0)
    expect(countLookups(cluster, () => cluster.pass(60_000))).toBe(0)
  })

  test('keeps one copy of a decree that its record and its vote have, and changes no value', async () => {
    const some = records.slice(0, 3)
    const acceptors = some.map(({ name, decree }) => ({
      ...entryOf(name),
      accepted: { ballot: decree.ballot, decree, established: true },
    }))
    const store = createMemoryStore(createMemoryDisk('0'.repeat(16)))
    await store.write(some.map((value) => ({ key: `record/database/${value.name}`, value })))
    await store.write(acceptors.map((value) => ({ key: `acceptor/${value.name}`, value })))
    const loaded = await loadMemory(store)
    expect([loaded.records, loaded.acceptors]).toEqual([some, acceptors])
    expect(loaded.acceptors[0]?.accepted?.decree).toBe((loaded.records[0] as DatabaseRecord).decree)
  })

  test('visits only a slice of them in the step that changes something for all', () => {
    const cluster = started()
    const node = cluster.node('NodeA')
    const first = countLookups(cluster, () => {
      node.core.parts.replicas.onChange()
      node.dispatch({ type: 'ticked' })
    })
    expect(countLookups(cluster, () => cluster.pass(3_000))).toBeGreaterThan(5 * first)
    expect(first).toBeGreaterThan(0)
  })
})
