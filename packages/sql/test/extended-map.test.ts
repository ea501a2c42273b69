import { expect, test } from '@jest/globals'
import { ExtendedMap } from '../src/determinism/extended-map.js'

test('each map of a long chain keeps its own entries, in their order', () => {
  const entries = Array.from({ length: 300 }, (_, at): [string, number] => [`k${at}`, at])
  const maps: ReadonlyMap<string, number>[] = [new Map()]
  for (const [at, entry] of entries.entries()) maps.push(new ExtendedMap(maps[at] ?? new Map(), [entry]))
  for (const [size, map] of maps.entries()) {
    expect([map.size, map.has(`k${size}`), map.get(`k${size - 1}`) ?? -1]).toEqual([size, false, size - 1])
    expect([...map].join()).toBe(entries.slice(0, size).join())
  }
})
