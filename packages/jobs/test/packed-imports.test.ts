import { rmSync } from 'node:fs'
import { gzipSync } from 'node:zlib'
import type { TransferStatus } from '@dbcluster/protocol'
import { createWorld } from '@dbcluster/query/test-world'
import { afterAll, expect, test } from '@jest/globals'

const MAX_BYTES = 100_000
const { service, components, result } = createWorld({ admission: { importMaxBytes: MAX_BYTES } })
const packed = gzipSync('CREATE TABLE t (a); INSERT INTO t VALUES (1), (2);')

afterAll(async () => {
  await service.close()
  for (const folder of [components.transfersDirectory, components.seedsDirectory])
    rmSync(folder, { recursive: true, force: true })
})

const imported = async (database: string, bytes: Uint8Array): Promise<TransferStatus> => {
  let status = await result<TransferStatus>({ op: 'import', database })
  const { transfer } = status
  await result({ op: 'writePart', transfer, at: 0, bytes })
  while (status.phase !== 'done') status = await result({ op: 'transfer', transfer })
  return status
}

test('a file that is compressed with gzip is imported', async () => {
  expect(await imported('whole', packed)).toMatchObject({ tables: 1, rows: 2 })
})

test.each([
  ['is cut off', packed.subarray(0, 30), 'FILE_INVALID'],
  ['holds more than an import may have', gzipSync(' '.repeat(MAX_BYTES + 1)), 'REQUEST_TOO_LARGE'],
])('it is refused if it %s', async (_, bytes, code) => {
  await expect(imported('refused', bytes)).rejects.toMatchObject({ code })
})
