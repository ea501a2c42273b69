import { expect, test } from '@jest/globals'
import { blankMemory } from '../src/core/network/consensus/acceptor-memory.js'
import { lastNameOf, pageAfter } from '../src/core/network/consensus/memory-page.js'
import { LocalCluster } from './support/local-cluster.js'
import { sleeper } from './support/sleepers.js'

const NAMES = Array.from({ length: 900 }, (_, at) => `app_d${1_000 + at}`)

test('pages have each vote and each setting once, also where a node has only one of them', () => {
  const { core } = LocalCluster.of(['NodeA']).node('NodeA')
  const [voted, guarded] = [NAMES.slice(0, 450), NAMES.filter((_, at) => at > 250 && at % 7 === 0)]
  for (const name of voted) core.acceptors.set(name, blankMemory(name, 1))
  core.table.merge(NAMES.slice(250).map((name) => sleeper(name, 'B')))
  for (const name of guarded) core.table.putSettings(name, { protected: true })
  core.level = 3
  expect(pageAfter(core, core.acceptors, '')).not.toHaveProperty('records')
  core.level = 4
  let page = pageAfter(core, core.acceptors, '')
  const pages = [page]
  while (!page.last) {
    page = pageAfter(core, core.acceptors, lastNameOf(page))
    pages.push(page)
  }
  expect(pages.flatMap(({ entries }) => entries.map(({ name }) => name))).toEqual(voted)
  const records = pages.flatMap(({ records = [] }) => records)
  expect(records.filter(({ settings }) => settings).map(({ name }) => name)).toEqual(guarded)
})
