import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { expect, test } from '@jest/globals'
import { linesOf } from '../src/shell/lines-of.js'
import { withPlainFile } from '../src/shell/plain-file.js'
import { FormulaFinder } from '../src/terminal/formula-finder.js'

test.each([1, 3, 1_000])('formulas of an export are found in parts of %i bytes', (size) => {
  const csv = Buffer.from('"a","b"\r\n-5,"＝1"\r\n"x""=y",""\r\n"""-"," @z""q"\r\n')
  const finder = new FormulaFinder()
  for (let at = 0; at < csv.length; at += size) finder.add(csv.subarray(at, at + size))
  expect(finder).toMatchObject({ count: 2, first: '＝1' })
})

test('the shell unpacks gzip up to a limit, and refuses it if it is cut off', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'dbcluster-gzip-'))
  const [whole, cut, packed] = [join(folder, 'whole'), join(folder, 'cut'), gzipSync('x'.repeat(1_000))]
  try {
    await Promise.all([writeFile(whole, packed), writeFile(cut, packed.subarray(0, -4))])
    expect(await withPlainFile(whole, readFile, 1_000)).toHaveLength(1_000)
    await expect(withPlainFile(whole, readFile, 999)).rejects.toMatchObject({ code: 'REQUEST_TOO_LARGE' })
    await expect(withPlainFile(cut, readFile)).rejects.toMatchObject({ code: 'FILE_INVALID' })
  } finally {
    await rm(folder, { recursive: true })
  }
})

const lines = async (...parts: readonly string[]): Promise<readonly string[]> => {
  const found: string[] = []
  for await (const line of linesOf(
    parts.map((part) => Buffer.from(part, 'latin1')),
    'pipe',
  ))
    found.push(line)
  return found
}

test('a pipe keeps carriage returns, unless its lines end with them', async () => {
  expect(await lines('a;\r\n\xc3', '\xa9\r', '\nb')).toEqual(['a;', 'é', 'b'])
  expect(await lines('a;\nb\r\n')).toEqual(['a;', 'b\r'])
})

test('a pipe that is not UTF-8 ends at that line', () =>
  expect(lines('a\nZo\xeb\n')).rejects.toMatchObject({ message: 'pipe, line 2: the text is not UTF-8' }))
