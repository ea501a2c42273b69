import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, test } from '@jest/globals'
import { loadNodeConfig } from '../src/index.js'

const directory = mkdtempSync(join(tmpdir(), 'dbcluster-encodings-'))
afterAll(() => rmSync(directory, { recursive: true }))

const TEXT = 'node:\n  data_dir: /données\n'
const dataDirOf = (bytes: Buffer): string => {
  writeFileSync(join(directory, 'node.yaml'), bytes)
  return loadNodeConfig({ file: 'node.yaml', directory }).config.node.dataDir
}

test('a value in Latin-1 is refused', () => {
  expect(() => dataDirOf(Buffer.from(TEXT, 'latin1'))).toThrow(/node.yaml:2:13.*node.data_dir.*not UTF-8.*Latin-1/)
})

test('UTF-16 is read, with or without a byte order mark', () => {
  expect(dataDirOf(Buffer.from(`\ufeff${TEXT}`, 'utf16le'))).toBe('/données')
  expect(dataDirOf(Buffer.from(TEXT, 'utf16le').swap16())).toBe('/données')
})

test('a variable or an option in Latin-1 is refused', () => {
  const value = Buffer.from('/données', 'latin1').toString()
  expect(() => loadNodeConfig({ directory, env: { DBCLUSTER_NODE__DATA_DIR: value } })).toThrow('not UTF-8')
  expect(() => loadNodeConfig({ directory, sets: [`backup.directory=${value}`] })).toThrow('not UTF-8')
})

test('a byte order mark, and Latin-1 in a comment, do no harm', () => {
  expect(dataDirOf(Buffer.from(`\ufeff${TEXT}`))).toBe('/données')
  expect(dataDirOf(Buffer.from('# données\nnode: { data_dir: /a }', 'latin1'))).toBe('/a')
})
