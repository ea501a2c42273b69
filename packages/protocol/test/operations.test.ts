import { expect, test } from '@jest/globals'
import { levelFor, type Operation } from '../src/client.js'

const statement = { sql: 'SELECT 1' }

test.each<[Operation, number]>([
  [{ op: 'query', database: 'a', statement }, 1],
  [{ op: 'query', database: 'a', statement, peek: true }, 3],
  [{ op: 'query', database: '1a', statement }, 3],
  [{ op: 'execute', database: 'a', statement, idempotencyKey: 'k' }, 4],
  [{ op: 'list', prefix: 'a' }, 3],
  [{ op: 'list', prefix: 'a', match: ['a*'] }, 4],
  [{ op: 'history', database: 'a', match: 'a' }, 3],
  [{ op: 'outcome', database: '1a', transaction: 't' }, 5],
])('a node understands %j from level %d', (operation, level) => expect(levelFor(operation)).toBe(level))
