import { describe, expect, test } from '@jest/globals'
import { LoadHistory } from '../src/elections/load-history.js'
import { nextMove } from '../src/elections/next-move.js'

const NODES = ['a', 'b', 'c'] as const
const MOVES_PER_WINDOW = 10

/** The node at which each request to a database enters during a window, one letter for each. */
type Load = (window: number, database: number, leader: string) => string

/**
 * Plays a load on three nodes. They choose their moves at the same moment, each without knowing the choices of the others.
 * @param first the node that leads each database at first
 * @returns the nodes that have led each database, in order
 */
const play = (first: string, windows: number, load: Load) => {
  const databases = [...first].map((path) => ({
    path,
    leader: path,
    at: { a: new LoadHistory('a'), b: new LoadHistory('b'), c: new LoadHistory('c') },
  }))
  const ledBy = (node: string) => databases.filter(({ leader }) => leader === node)
  const choose = (node: (typeof NODES)[number]) => {
    const heirs = new Map(NODES.filter((other) => other !== node).map((other) => [other, ledBy(other).length]))
    const leaders = ledBy(node).map((database) => ({ database, heirs, load: database.at[node] }))
    return nextMove(leaders, leaders.length) ?? []
  }
  const move = (left: number) => {
    const moves = NODES.flatMap(choose)
    for (const { leader, to, reason } of moves) {
      if (reason === 'load') leader.load.onFollowed()
      Object.assign(leader.database, { leader: to, path: leader.database.path + to })
    }
    if (moves.length > 0 && left > 1) move(left - 1)
  }
  for (let window = 0; window < windows; window += 1) {
    for (const [index, { leader, at }] of databases.entries()) {
      const history = at[leader as 'a']
      for (const node of load(window, index, leader)) history.count(node)
      for (const one of Object.values(at)) one[one === history ? 'endWindow' : 'skipWindow']()
    }
    move(MOVES_PER_WINDOW)
  }
  return databases.map(({ path }) => path)
}

const allAt = (node: string) => node.repeat(24)
const countsOf = (paths: readonly string[]) => NODES.map((node) => paths.filter((path) => path.endsWith(node)).length)
const returning = (paths: readonly string[]) => paths.filter((path) => new Set(path).size < path.length)

describe('a leader', () => {
  test('follows its load after three windows', () => {
    expect([2, 3, 500].flatMap((windows) => play('a', windows, () => 'abbbbc'.repeat(4)))).toEqual(['a', 'ab', 'ab'])
  })

  test('follows a load that was at home for hours after 63 windows', () => {
    const load: Load = (window) => allAt(window < 1_000 ? 'a' : 'b')
    expect([1_062, 1_063].flatMap((windows) => play('a', windows, load))).toEqual(['a', 'ab'])
  })

  test.each<[string, Load]>([
    ['a trickle', () => 'b'.repeat(19)],
    ['one burst', (window) => 'b'.repeat(window === 5 ? 10_000 : 1)],
    ['a slight majority', () => 'aabbb'.repeat(10)],
    ['clients that find the leader', (_window, _database, leader) => allAt(leader)],
  ])('stays with %s', (_what, load) => {
    expect(play('a', 200, load)).toEqual(['a'])
  })

  test.each(['ab', 'abc'])('stays with a load that chance divides evenly among the nodes %s', (nodes) => {
    let state = 1
    const anyNode = () => {
      state = (state * 48_271) % 2_147_483_647
      return nodes[state % nodes.length]
    }
    expect(play(nodes.repeat(2), 1_000, () => Array.from({ length: 24 }, anyNode).join(''))).toEqual([
      ...nodes.repeat(2),
    ])
  })
})

describe('with a load that alternates', () => {
  const pathOf = (nodes: string, stay: number, turns = 12) =>
    play('a', turns * stay, (window) => allAt(nodes.charAt(Math.floor(window / stay) % nodes.length))).join()

  test.each([1, 2, 3, 4, 5, 6, 9, 10, 20, 62])('every %d windows, the leader moves at most once', (stay) => {
    const once = stay < 3 ? 'a' : 'ab'
    expect(['ab', 'abc', 'ba', 'bc', 'bca'].map((nodes) => pathOf(nodes, stay))).toEqual(['a', 'a', once, once, once])
  })

  test.each([63, 64, 360])('every %d windows, each node takes it for a lasting change at most once', (stay) => {
    expect([pathOf('ab', stay), pathOf('abc', stay)]).toEqual(['aba', 'abca'])
  })

  test.each([2, 10, 100])('unevenly, the leader settles at the node with most of it (%d windows)', (stay) => {
    const path = pathOf('abbbbb', stay, 12)
    expect([path.at(-1), pathOf('abbbbb', stay, 60)]).toEqual(['b', path])
  })
})

describe('the balance', () => {
  test('lets one hot database move, and no other', () => {
    const paths = play('abc'.repeat(7), 200, (_window, database) => (database === 0 ? allAt('b') : 'abc'))
    expect(paths.filter((path) => path.length > 1)).toEqual(['ab'])
  })

  test('lets each leader reach the node that a load balancer has chosen for it', () => {
    const chosen = (database: number) => 'abc'.charAt(Math.floor(database / 10))
    const paths = play('abc'.repeat(10), 50, (_window, database) => allAt(chosen(database)))
    expect([paths.filter((path, at) => !path.endsWith(chosen(at))), returning(paths)]).toEqual([[], []])
  })

  test('limits a node that gets all requests, which takes the busiest leaders', () => {
    const paths = play('abc'.repeat(10), 200, (_window, database) => 'a'.repeat(20 + database))
    expect([countsOf(paths), paths.slice(-2), returning(paths)]).toEqual([[12, 9, 9], ['ba', 'ca'], []])
  })

  test.each([2, 3, 4, 5, 6, 7, 8, 20])(
    'stops moving leaders with a load at one node, and %d leaders on each',
    (each) => {
      const paths = play('abc'.repeat(each), 200, () => allAt('a'))
      expect([returning(paths), paths]).toEqual([[], play('abc'.repeat(each), 4, () => allAt('a'))])
    },
  )

  test('gives leaders away although their load is at home, and they do not return', () => {
    const paths = play('a'.repeat(18), 200, () => allAt('a'))
    expect([countsOf(paths), returning(paths)]).toEqual([[8, 5, 5], []])
  })
})
