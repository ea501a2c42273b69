import { expect, test } from '@jest/globals'
import { readArguments } from '../src/arguments.js'

const read = (...argv: readonly string[]): unknown => readArguments(argv, () => 1)

test('--faults chooses kinds of fault by their names', () => {
  expect(read()).toMatchObject({ faults: undefined })
  expect(read('--faults', 'move-all,lull')).toMatchObject({ faults: [{ name: 'move-all' }, { name: 'lull' }] })
})

test('the group of machines has each of their faults on one node and on all', () => {
  const { faults } = read('--faults', 'machine') as { readonly faults: readonly { readonly name: string }[] }
  const kinds = ['full-disk', 'full-tmp', 'no-descriptors', 'little-memory', 'killed-children', 'overload']
  expect(faults.map(({ name }) => name)).toEqual(kinds.flatMap((kind) => [`${kind}-one`, `${kind}-all`]))
})

test('a name that no fault has is refused, with the names that exist', () => {
  expect(() => read('--faults', 'move-all,flood')).toThrow(/flood.*recover-database/)
})
