import { symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, expect, test } from '@jest/globals'
import { readPositions, writePositions } from '../../src/selection/position-file.js'
import { createPlayground } from './playground.js'

const FEED = { app: 'shop', selection: "--match '*'" }
const { directory, dispose } = createPlayground()
afterAll(dispose)

test('positions are written to the target of a link, also to one that does not exist yet', async () => {
  symlinkSync('target.json', join(directory, 'link.json'))
  for (const position of ['first', 'second']) {
    await writePositions(join(directory, 'link.json'), FEED, new Map([['a', position]]))
    expect((await readPositions(join(directory, 'target.json'), FEED))?.get('a')).toBe(position)
  }
})

test('a directory is refused as one', async () => {
  await expect(readPositions(directory, FEED)).rejects.toMatchObject({ message: `${directory} is a directory` })
})
