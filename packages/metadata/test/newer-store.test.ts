import { join } from 'node:path'
import { expect, test } from '@jest/globals'
import { ClassicLevel } from 'classic-level'
import { openStore } from '../src/index.js'
import { withDirectory } from './temporary-directory.js'

test('a store with a value in a newer format is called newer, not corrupt', () =>
  withDirectory(async (directory) => {
    await (await openStore(directory)).close()
    const level = new ClassicLevel<string, Uint8Array>(join(directory, 'level'), { valueEncoding: 'view' })
    await level.put('record/node/a', Uint8Array.of(2, 1, 2, 3))
    await level.close()
    await expect(openStore(directory)).rejects.toMatchObject({
      code: 'VERSION_TOO_OLD',
      message: expect.stringContaining('record/node/a'),
    })
  }))
