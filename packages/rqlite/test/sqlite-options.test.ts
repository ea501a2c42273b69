import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from '@jest/globals'
import { rememberedSha256Of } from '../src/binary/binary-facts.js'
import { sqliteOptionsOf } from '../src/index.js'

test('the optional functions of a binary are found, also where one piece of the file ends', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'dbcluster-options-'))
  const path = join(directory, 'rqlited')
  await writeFile(path, `${'x'.repeat(2 ** 20 - 9)}\0ENABLE_MATH_FUNCTIONS\0ENABLE_GEOPOLY\0OMIT_SOUNDEX\0`)
  expect(await sqliteOptionsOf(path)).toEqual(['geopoly', 'math'])
  await rm(directory, { recursive: true })
})

test('a data directory remembers them, beside the hash, until the binary changes', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'dbcluster-options-'))
  const [path, record] = [join(directory, 'rqlited'), join(directory, 'rqlited-hash.json')]
  await writeFile(path, '\0SOUNDEX\0')
  expect(await sqliteOptionsOf(path, directory)).toEqual(['soundex'])
  await rememberedSha256Of(path, directory)
  await writeFile(record, (await readFile(record, 'utf8')).replace('"soundex"', '"math"'))
  expect(await sqliteOptionsOf(path, directory)).toEqual(['math'])
  await writeFile(path, 'none')
  expect(await sqliteOptionsOf(path, directory)).toEqual([])
  await rm(directory, { recursive: true })
})
