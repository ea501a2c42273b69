import { mkdtempSync, readdirSync, rmSync, symlinkSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { afterAll, expect, test } from '@jest/globals'
import { withLock } from '../src/process/with-lock.js'

const folder = mkdtempSync(join(tmpdir(), 'dbcluster-lock-'))
const lock = join(folder, 'lock')
afterAll(() => rmSync(folder, { recursive: true }))

test('a second worker waits for the first, also if that fails', async () => {
  const steps: string[] = []
  const work = async (): Promise<void> => {
    steps.push('begin')
    await pause(50)
    steps.push('end')
    throw new Error('the build failed')
  }
  await Promise.allSettled([withLock(lock, work), withLock(lock, work)])
  expect([steps, readdirSync(folder)]).toEqual([['begin', 'end', 'begin', 'end'], []])
})

test('the lock of a process that is gone is taken over', async () => {
  symlinkSync(JSON.stringify({ pid: process.pid, startTime: '0' }), lock)
  expect(await withLock(lock, async () => 'built')).toBe('built')
})
