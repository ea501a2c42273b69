import { readdirSync, rmSync } from 'node:fs'
import { open } from 'node:fs/promises'
import { LIMITS, type Operation, type TransferStatus } from '@dbcluster/protocol'
import { createWorld, type World } from '@dbcluster/query/test-world'
import { afterAll, describe, expect, jest, test } from '@jest/globals'

const MAX_BYTES = 3 * LIMITS.partBytes
const database = 'users'
const world = createWorld({ admission: { importMaxBytes: MAX_BYTES } })
const { transfersDirectory, seedsDirectory } = world.components
const folders = [transfersDirectory, seedsDirectory]

afterAll(async () => {
  await world.service.close()
  for (const folder of folders) rmSync(folder, { recursive: true, force: true })
})

const filesOf = (folder: string): readonly string[] => readdirSync(folder, { recursive: true }).map(String)

const begin = ({ result }: World, more: Partial<Operation> = {}): Promise<TransferStatus> =>
  result({ op: 'import', database, ...more } as Operation)

const send = (transfer: string, at: number, bytes: Uint8Array): Promise<unknown> =>
  world.result({ op: 'writePart', transfer, at, bytes })

describe('an import', () => {
  test('makes a database of what is sent, and leaves no file', async () => {
    const { transfer } = await begin(world)
    await send(transfer, 0, Buffer.from('CREATE TABLE t (a); INSERT INTO t VALUES (1), (2);'))
    let status: TransferStatus
    do status = await world.result({ op: 'transfer', transfer })
    while (status.phase !== 'done')
    expect(status).toMatchObject({ tables: 1, rows: 2 })
    expect(status).not.toHaveProperty('left_out')
    expect(world.records.has('app_users')).toBe(true)
    await world.result({ op: 'endTransfer', transfer })
    expect(folders.flatMap(filesOf)).toEqual([])
  })

  test.each([
    ['OVERLOADED', 'lacks file descriptors', Object.assign(new Error('/data/upload'), { code: 'EMFILE' })],
    ['DISK_FULL', 'has no free disk space', Object.assign(new Error('/data/upload'), { code: 'ENOSPC' })],
    // An error from a child process has only its message.
    ['OVERLOADED', 'lacks memory', new Error("ENOMEM: not enough memory, open '/data/upload'")],
  ])('fails with %s if its node %s, and leaves no file', async (code, what, error) => {
    const handle = await open(process.execPath)
    await handle.close()
    const { transfer } = await begin(world, { database: 'short' })
    using _write = jest.spyOn(Object.getPrototypeOf(handle), 'write').mockRejectedValueOnce(error)
    const failure = { code, message: `the node of this job ${what}` }
    await expect(send(transfer, 0, Buffer.from('CREATE TABLE t (a);'))).rejects.toMatchObject(failure)
    await expect(world.result({ op: 'transfer', transfer })).rejects.toMatchObject(failure)
    expect(filesOf(transfersDirectory)).toEqual([])
  })

  test('reports the tables that it left out', async () => {
    const { transfer } = await begin(world, { database: 'moved' })
    await send(transfer, 0, Buffer.from('CREATE TABLE t (a); CREATE TABLE _cf_KV (a); CREATE TABLE _rqlite_x (a);'))
    let status: TransferStatus
    do status = await world.result({ op: 'transfer', transfer })
    while (status.phase !== 'done')
    await world.result({ op: 'endTransfer', transfer })
    expect(status).toMatchObject({ tables: 1, left_out: ['_cf_KV', '_rqlite_x'] })
  })

  test('is refused before anything is sent, if the file is too large for the node or for its disk', async () => {
    await expect(begin(world, { database: 'large', bytes: MAX_BYTES + 1 })).rejects.toMatchObject({
      code: 'REQUEST_TOO_LARGE',
      message: `the file has ${MAX_BYTES + 1} bytes or more, and this node imports at most ${MAX_BYTES}`,
      hint: expect.stringContaining('limits.import_max_size'),
    })
    const roomy = createWorld({ admission: { importMaxBytes: Number.MAX_SAFE_INTEGER } })
    await expect(begin(roomy, { bytes: 2 ** 50 })).rejects.toMatchObject({
      code: 'DISK_FULL',
      message: expect.stringContaining(`this takes ${3 * 2 ** 50}`),
    })
    expect(filesOf(transfersDirectory)).toEqual([])
  })

  test('ends at its limit, if nobody knew how large the file is', async () => {
    const { transfer } = await begin(world, { database: 'endless' })
    const part = Buffer.alloc(LIMITS.partBytes)
    for (let at = 0; at < MAX_BYTES; at += part.length) await send(transfer, at, part)
    await expect(send(transfer, MAX_BYTES, part)).rejects.toMatchObject({ code: 'REQUEST_TOO_LARGE' })
    await world.result({ op: 'endTransfer', transfer })
    expect(filesOf(transfersDirectory)).toEqual([])
  })
})
