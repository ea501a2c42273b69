import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, test } from '@jest/globals'
import { leaseOnStopped } from '../src/leases/sleeping-file.js'

const folder = mkdtempSync(join(tmpdir(), 'dbcluster-sleeping-'))
afterAll(() => rmSync(folder, { recursive: true }))

const stopped = { clusterId: 'c', run: 0, lastIndex: 1, lastTerm: 1, voters: [] }
const components = {
  coordinator: { ownReplica: () => ({ stopped }) },
  replicas: { stopRecord: async () => stopped, file: (name: string) => join(folder, name) },
} as unknown as Parameters<typeof leaseOnStopped>[0]

test.each([
  ['whole', 4_096, 'asleep'],
  ['empty', 0, undefined],
  ['cut', 4_000, undefined],
  ['missing', undefined, undefined],
])('only a sleeping file of whole pages gets a lease: %s', async (kind, bytes, role) => {
  const name = `app_${kind}`
  if (bytes !== undefined) writeFileSync(join(folder, name), Buffer.alloc(bytes))
  expect((await leaseOnStopped(components, name, { stopped, untilMs: 1 }))?.role).toBe(role)
})
