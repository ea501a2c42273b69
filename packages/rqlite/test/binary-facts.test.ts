import { mkdtemp, readFile, rename, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from '@jest/globals'
import { rememberedSha256Of, sha256Of } from '../src/binary/binary-facts.js'

test('the hash of a binary is remembered until the binary changes, and needs no intact record', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'dbcluster-hash-'))
  const [path, record] = [join(directory, 'rqlited'), join(directory, 'rqlited-hash.json')]
  await writeFile(path, 'first')
  const first = await rememberedSha256Of(path, directory)
  expect(first).toBe(await sha256Of(path))
  await writeFile(record, (await readFile(record, 'utf8')).replace(first, 'remembered'))
  expect(await rememberedSha256Of(path, directory)).toBe('remembered')

  await writeFile(`${path}.new`, 'other')
  await rename(`${path}.new`, path)
  const second = await sha256Of(path)
  expect(await rememberedSha256Of(path, directory)).toBe(second)
  await writeFile(record, '{"sta')
  expect(await rememberedSha256Of(path, directory)).toBe(second)
  expect(await rememberedSha256Of(path, join(directory, 'missing'))).toBe(second)
  await rm(directory, { recursive: true })
})
