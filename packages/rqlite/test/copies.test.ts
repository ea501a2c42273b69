import { randomBytes } from 'node:crypto'
import { linkSync, mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { COPY_PIECE_BYTES, CopyPieceSchema, createChecker, type Decree } from '@dbcluster/protocol'
import { afterEach, beforeEach, expect, test } from '@jest/globals'
import { readCopyPiece, receiveFiles } from '../src/host/copies/copy-files.js'
import { originOf } from '../src/host/removal/origin.js'

const FILES = {
  a: randomBytes(COPY_PIECE_BYTES),
  b: Buffer.alloc(0),
  'c/d/e': randomBytes(COPY_PIECE_BYTES + 7),
  f: Buffer.alloc(0),
}

let directory: string
let source: string
let target: string
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'dbcluster-copies-'))
  source = join(directory, 'source')
  target = join(directory, 'target')
  mkdirSync(join(source, 'c/d'), { recursive: true })
  for (const [name, content] of Object.entries(FILES)) writeFileSync(join(source, name), content)
})
afterEach(() => rmSync(directory, { recursive: true }))

test('files arrive whole across pieces, and a hard link stays one file', async () => {
  linkSync(join(source, 'a'), join(source, 'c/link'))
  await receiveFiles(target, (offset) => readCopyPiece(source, offset))
  for (const [name, content] of Object.entries(FILES))
    expect(readFileSync(join(target, name)).equals(content)).toBe(true)
  expect(statSync(join(target, 'c/link')).ino).toBe(statSync(join(target, 'a')).ino)
})

test('a damaged piece fails the copy', async () => {
  const receiving = receiveFiles(target, async (offset) => {
    const piece = await readCopyPiece(source, offset)
    if (offset > 0) piece.content.fill(0, 0, 16)
    return piece
  })
  await expect(receiving).rejects.toThrow('does not match its checksum')
})

test('a file that changes between two pieces fails the copy', async () => {
  const receiving = receiveFiles(target, (offset) => {
    if (offset > 0) writeFileSync(join(source, 'b'), 'later')
    return readCopyPiece(source, offset)
  })
  await expect(receiving).rejects.toThrow('have changed')
})

test.each([
  ['rsnapshots/2-5-17/meta.json', true],
  ['../other', false],
  ['a/../../other', false],
  ['/other', false],
])('a piece with the path %s is valid: %s', (name, isValid) => {
  const piece = { files: [{ names: [name], bytes: 0, version: '' }], content: new Uint8Array(), sha256: '' }
  expect(createChecker(CopyPieceSchema).is(piece)).toBe(isValid)
})

test('the copy of a bootstrapped database does not claim that it began from an empty file', () => {
  const bootstrapped = { foreignKeys: true } as Decree
  expect(originOf(bootstrapped).beganEmpty).toBe(false)
  expect(originOf({ ...bootstrapped, byFiles: true }).beganEmpty).toBe(true)
})
