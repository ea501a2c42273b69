import { expect, test } from '@jest/globals'
import { inOrder } from '../src/catalog/copy-order.js'

/** `g1 r0 i7 at 30 final`: generation, recovery and index, if known, and the time in minutes. `i7?` is estimated. */
const parse = (text: string) => {
  const [, generation, recovery, index, estimated, minutes] = /^g(\d) (?:r(\d) i(\d+)(\?)? )?at (\d+)/.exec(text) ?? []
  const position = { recovery: Number(recovery), index: Number(index), ...(estimated && { estimated: true as const }) }
  return {
    text,
    generation: Number(generation),
    position: index === undefined ? undefined : position,
    takenAtMs: Number(minutes) * 60_000,
    isFinal: text.includes('final'),
    rank: text.endsWith('leader') ? 0 : 1,
  }
}

test.each<[title: string, oldestFirst: readonly string[]]>([
  ['a later generation is newer', ['g1 r0 i90 at 50 final', 'g2 r0 i3 at 10']],
  ['a recovery is newer than the history that it abandoned', ['g1 r0 i90 at 50 final', 'g1 r1 i8 at 10']],
  ['a higher index is newer, whatever the clocks say', ['g1 r0 i4 at 50 final leader', 'g1 r0 i13 at 10']],
  ['of equal replicas that of the leader is taken', ['g1 r0 i4 at 50 final', 'g1 r0 i4 at 49 final leader']],
  ['backups without a position are placed by their times', ['g1 at 5', 'g1 r0 i4 at 10', 'g1 at 15', 'g1 r0 i9 at 20']],
  ['a crashed replica is newer than a backup below the end of its log', ['g1 r0 i4 at 10', 'g1 r0 i9? at 50 final']],
  ['a crashed replica is older than a backup at the end of its log', ['g1 r0 i9? at 50 final', 'g1 r0 i9 at 10']],
  [
    'the long log of a crashed leader loses to a replica that saw the end',
    ['g1 r0 i12? at 50 final', 'g1 r0 i9 at 20 final'],
  ],
  ['without positions, a node that was absent at the end loses', ['g1 at 50 final leader', 'g1 at 20 final']],
  ['it also loses if only it has a position', ['g1 r0 i4 at 50 final', 'g1 at 20 final']],
])('%s', (_, oldestFirst) => {
  for (const given of [oldestFirst, oldestFirst.toReversed()])
    expect(inOrder(given.map(parse)).map(({ text }) => text)).toEqual(oldestFirst)
})
