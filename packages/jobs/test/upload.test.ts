import { mkdtemp, open, readFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { LIMITS } from '@dbcluster/protocol'
import { afterEach, beforeEach, expect, jest, test } from '@jest/globals'
import { Upload } from '../src/files/upload.js'

const PART = Buffer.alloc(LIMITS.partBytes, 'a')
const onComplete = jest.fn()
let directory: string
let upload: Upload

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'dbcluster-upload-'))
  upload = new Upload(join(directory, 'file'), 4 * PART.length)
  void upload.complete(new AbortController().signal).then(onComplete.mockClear())
})

afterEach(async () => {
  await upload.close()
  await rm(directory, { recursive: true })
})

test('a part behind the end of the file does not count for a missing one', async () => {
  await upload.write(2 * PART.length, PART)
  await expect(upload.write(PART.length, Buffer.from('end'))).rejects.toMatchObject({ code: 'INVALID_REQUEST' })
  expect(onComplete).not.toHaveBeenCalled()
})

test('a part is whole even if the system writes only some of its bytes at first', async () => {
  const other = await open(join(directory, 'other'), 'w')
  const write = jest
    .spyOn(Object.getPrototypeOf(other), 'write')
    .mockImplementationOnce(async () => ({ bytesWritten: 0 }))
  await upload.write(0, Buffer.from('whole')).finally(() => write.mockRestore())
  await other.close()
  expect(await readFile(join(directory, 'file'), 'utf8')).toBe('whole')
})
