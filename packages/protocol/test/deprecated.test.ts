import { DbClusterError } from '@dbcluster/protocol/errors'
import * as json from '@dbcluster/protocol/json'
import { LIMITS } from '@dbcluster/protocol/limits'
import * as names from '@dbcluster/protocol/names'
import { checkSqlValue } from '@dbcluster/protocol/values'
import { expect, test } from '@jest/globals'
import * as all from '../src/index.js'

test('the entry points of the first release give what the main one does', () => {
  expect(all).toMatchObject({ DbClusterError, LIMITS, checkSqlValue })
  expect([json.writeJson, names.checkAppName]).toEqual([all.writeJson, all.checkAppName])
})

test('its schemas check an operation and a statement', () => {
  const operation = all.createChecker(all.OperationSchema)
  expect([operation.is({ op: 'list' }), operation.is({ op: 'open' })]).toEqual([true, false])
  expect(all.createChecker(all.StatementSchema).is({ sql: 'SELECT ?', args: [1] })).toBe(true)
})

test('its error code is known', () => expect(all.errorTraits('TX_INTERACTIVE_UNSUPPORTED').status).toBe(400))
