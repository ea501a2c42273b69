import { expect, test } from '@jest/globals'
import { withBytes } from '../src/files/part-file.js'

test.each([{ app: 'app', part: 'users' }, { app: 'app', part: undefined }, {}, undefined])(
  'the result %j is not taken for the part of a file',
  async (result) => {
    expect(await withBytes(result)).toBe(result)
  },
)
