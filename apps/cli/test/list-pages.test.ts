import type { ListRequest } from '@dbcluster/protocol'
import { expect, test } from '@jest/globals'
import type { AskNetwork } from '../src/connection/key-connection.js'
import { fetchPages } from '../src/connection/list-pages.js'
import { filtersOf } from '../src/selection/selector.js'
import { table } from '../src/terminal/table.js'

const namesFrom = async (answer: (request: ListRequest) => object, request: ListRequest = {}) => {
  const ask = (async (operation: ListRequest) => answer(operation)) as AskNetwork
  return (await fetchPages<'list'>(ask, { op: 'list', ...request })).flatMap(({ databases }) => databases)
}

const twoPages = ({ cursor }: ListRequest) =>
  cursor === undefined ? { databases: ['a'], next_cursor: 'app_a' } : { databases: ['b'], next_cursor: null }

test('the command follows the cursors, unless it has a limit', async () => {
  expect(await namesFrom(twoPages)).toEqual(['a', 'b'])
  expect(await namesFrom(twoPages, { limit: 1 })).toEqual(['a'])
})

test('labels are pairs, with one value for each key', () => {
  expect(filtersOf({ label: ['plan=pro', 'note=a=b'] })).toEqual({ labels: { plan: 'pro', note: 'a=b' } })
  for (const label of [['plan'], ['=pro'], ['plan=pro', 'plan=free']])
    expect(() => filtersOf({ label })).toThrow('is not a valid label filter')
})

test('a table may have more rows than a call has arguments', () => {
  expect(table(Array.from({ length: 200_000 }, () => ['a']))).toHaveLength(399_999)
})
