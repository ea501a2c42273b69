import { expect, test } from '@jest/globals'
import { readPairs, settingPairs } from '../src/commands/db/set.js'

test.each([
  [['max_size=10MiB', 'read_only=true', 'protected=false'], { max_size: '10MiB', read_only: true, protected: false }],
  [['integer_arguments=true'], { integer_arguments: true }],
  [['max_size=', 'hibernation_timeout=null', 'labels='], { max_size: null, hibernation_timeout: null, labels: null }],
  [['labels.a=x=1,y', 'labels.b=', 'labels=c=null,d=2'], { labels: { a: 'x=1,y', b: null, c: 'null', d: '2' } }],
])('%j is a change', (pairs, change) => expect(readPairs(pairs)).toEqual(change))

test.each([['max_size'], ['maxsize=1'], ['read_only=yes'], ['labels=plan'], ['labels= labels.a=1']])(
  '%s is refused',
  (line) => expect(() => readPairs(line.split(' '))).toThrow(expect.objectContaining({ code: 'INVALID_VALUE' })),
)

test('settings are shown as they are typed', () => {
  const settings = { hibernation_timeout: null, max_size: 10_485_760, read_only: false, protected: true }
  expect(
    settingPairs({ ...settings, integer_arguments: false, expires_at: '2030-01-31T12:00:00.000Z', labels: { a: 'b' } }),
  ).toEqual(['max_size=10MiB', 'protected=true', 'expires_at=2030-01-31T12:00:00.000Z', 'labels.a=b'])
})
