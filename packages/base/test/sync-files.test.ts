import { mkdtemp, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals'
import { replaceDurably, syncPath } from '../src/sync-files.js'

describe('syncing files', () => {
  let directory: string
  let file: string
  beforeEach(async () => {
    directory = await mkdtemp(join(tmpdir(), 'dbcluster-sync-'))
    file = join(directory, 'file')
    await writeFile(file, 'old')
  })
  afterEach(() => rm(directory, { recursive: true }))

  it('replaces a file with one that only its owner can read', async () => {
    await replaceDurably(file, 'new')
    expect(await readFile(file, 'utf8')).toBe('new')
    expect((await stat(file)).mode & 0o777).toBe(0o600)
  })

  it('overwrites the draft that a crash has left', async () => {
    await writeFile(`${file}.new`, 'a longer draft')
    await replaceDurably(file, 'new')
    expect([await readdir(directory), await readFile(file, 'utf8')]).toEqual([['file'], 'new'])
  })

  it('keeps the file when the draft of another writer has the given name', async () => {
    const draft = join(directory, 'draft')
    await writeFile(draft, 'other')
    await expect(replaceDurably(file, 'new', { draft })).rejects.toMatchObject({ code: 'EEXIST' })
    expect([await readFile(file, 'utf8'), await readFile(draft, 'utf8')]).toEqual(['old', 'other'])
  })

  it('fails to sync a path that does not exist', async () => {
    await expect(syncPath(join(directory, 'missing'))).rejects.toMatchObject({ code: 'ENOENT' })
  })
})
