import { expect, jest, test } from '@jest/globals'

const open = jest.fn<() => Promise<never>>()
jest.unstable_mockModule('node:fs/promises', () => ({ open }))
const { withBytes } = await import('../src/files/part-file.js')

test.each([{ app: 'app', part: 'users' }, { app: 'app', part: undefined }, {}, undefined])(
  'the result %j is not taken for the part of a file',
  async (result) => {
    expect(await withBytes(result)).toBe(result)
  },
)

test.each([
  ['ENOENT', 'TRANSFER_NOT_FOUND'],
  ['EMFILE', 'OVERLOADED'],
])('%s on opening the file of a download is reported as %s', async (systemCode, code) => {
  open.mockRejectedValueOnce(Object.assign(new Error('open'), { code: systemCode }))
  await expect(withBytes({ part: { path: 'export', at: 0, length: 1 } })).rejects.toMatchObject({ code })
})
