import { createSqlPlanner } from '@dbcluster/sql'
import { expect, test } from '@jest/globals'
import type { QueryComponents } from '../src/server/components.js'
import { plannerOfNetwork } from '../src/server/planner-of-network.js'

const planWith = (versions: Readonly<Record<string, string | undefined>>, members: readonly string[]) => () => {
  const coordinator = {
    roster: { members: members.map((peerId) => ({ peerId })) },
    nodes: () =>
      Object.entries(versions).map(([peerId, sqliteVersion]) => ({
        peerId,
        info: { value: { sqliteVersion, rqliteVersion: '8' } },
      })),
  }
  const components = { planner: createSqlPlanner(), coordinator } as unknown as QueryComponents
  return plannerOfNetwork(components).plan('INSERT INTO t VALUES (concat_ws(?, 1, 2))')
}

test.each([['3.45.1'], [undefined]])('one member with SQLite %s makes all refuse what is unsafe there', (version) => {
  expect(planWith({ a: '3.50.4', b: version }, ['a', 'b'])).toThrow(expect.objectContaining({ code: 'SQL_FORBIDDEN' }))
})

test('a node that is no member any more does not count', () => {
  expect(planWith({ a: '3.50.4', b: '3.45.1' }, ['a'])).not.toThrow()
})
