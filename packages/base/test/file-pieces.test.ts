import { randomBytes } from 'node:crypto'
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, test } from '@jest/globals'
import { filePieces } from '../src/index.js'

const directory = await mkdtemp(join(tmpdir(), 'file-pieces-'))
const [from, to] = [join(directory, 'from'), join(directory, 'to')]
afterAll(() => rm(directory, { recursive: true }))

test.each([0, 1, 512 * 1024, 1_000_001])('a file of %d bytes is copied whole through one buffer', async (size) => {
  const bytes = randomBytes(size)
  await writeFile(from, bytes)
  await writeFile(to, filePieces(from))
  expect(bytes.equals(await readFile(to))).toBe(true)
  const buffers = new Set()
  for await (const piece of filePieces(from)) buffers.add(piece.buffer)
  expect(buffers.size).toBe(Math.min(size, 1))
})

test('a signal ends the reading before the next piece', async () => {
  await writeFile(from, randomBytes(1_000_000))
  const stop = new AbortController()
  const pieces = filePieces(from, stop.signal)
  await pieces.next()
  stop.abort(new Error('stopped'))
  await expect(pieces.next()).rejects.toThrow('stopped')
})
