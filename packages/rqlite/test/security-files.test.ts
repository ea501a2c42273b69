import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals'
import type { ReplicaSpec } from '../src/arguments/replica-spec.js'
import { removeSecurityFiles, securityFiles, writeSecurityFiles } from '../src/arguments/security-files.js'
import { testSecurity } from './support/test-security.js'

let directory: string
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'dbcluster-security-'))
})
afterEach(() => rm(directory, { recursive: true }))

const specOf = (...keys: readonly string[]): ReplicaSpec =>
  ({ directory, clusterId: 'c'.repeat(32), security: testSecurity(...keys) }) as unknown as ReplicaSpec

describe('the files that protect a replica', () => {
  test('leave nothing behind when they are removed', async () => {
    await writeSecurityFiles(specOf('key'), Date.now())
    await removeSecurityFiles(directory)
    expect(await readdir(directory)).toEqual([])
  })

  test('are written again by the next run of the node, which has other keys', async () => {
    const { auth, privateKey } = securityFiles(directory)
    await writeSecurityFiles(specOf('key'), Date.now())
    const before = [await readFile(auth, 'utf8'), await readFile(privateKey, 'utf8')]
    await writeSecurityFiles(specOf('another'), Date.now())
    expect(await readFile(auth, 'utf8')).not.toBe(before[0])
    expect(await readFile(privateKey, 'utf8')).not.toBe(before[1])
  })

  test('are written again when the certificate was lost or changed', async () => {
    const spec = specOf('key')
    const { certificate, privateKey } = securityFiles(directory)
    await writeSecurityFiles(spec, Date.now())
    const before = await readFile(certificate, 'utf8')
    await writeFile(certificate, 'damaged')
    await rm(privateKey)
    await writeSecurityFiles(spec, Date.now())
    expect(await readFile(certificate, 'utf8')).toBe(before)
    expect(await readFile(privateKey, 'utf8')).toMatch(/PRIVATE KEY/)
  })
})
