import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from '@jest/globals'
import { sqliteOptionsOf } from '../src/index.js'

test('the optional functions of a binary are found, also where one piece of the file ends', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'dbcluster-options-'))
  const path = join(directory, 'rqlited')
  await writeFile(path, `${'x'.repeat(2 ** 20 - 9)}\0ENABLE_MATH_FUNCTIONS\0ENABLE_GEOPOLY\0OMIT_SOUNDEX\0`)
  expect(await sqliteOptionsOf(path)).toEqual(['geopoly', 'math'])
  await rm(directory, { recursive: true })
})
