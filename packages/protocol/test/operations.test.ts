import { expect, test } from '@jest/globals'
import { levelFor, type Operation } from '../src/index.js'

const statement = { sql: 'SELECT 1' }

test.each<[Operation, number]>([
  [{ op: 'query', database: 'a', statement, peek: true }, 6],
  [{ op: 'promote', database: 'a', as: 'b' }, 6],
  [{ op: 'promote', database: 'a', as: 'b', force: true }, 7],
  [{ op: 'finishPurge', database: 'a', generation: 1 }, 7],
])('a node understands %j from level %d', (operation, level) => expect(levelFor(operation)).toBe(level))
