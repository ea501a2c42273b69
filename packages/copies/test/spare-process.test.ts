import { readFileSync, writeFileSync } from 'node:fs'
import { pathToFileURL } from 'node:url'
import { afterEach, beforeEach, expect, test } from '@jest/globals'
import { type Copies, createCopies } from '../src/index.js'
import { hashContent } from '../src/write/hash-content.js'
import { copiesProgram } from './support/copies-program.js'
import { Workshop } from './support/workshop.js'

let shop: Workshop
let copies: Copies

beforeEach(() => {
  const real = copiesProgram()
  shop = new Workshop(real)
  const program = shop.path('counting.mjs')
  writeFileSync(
    program,
    `import { appendFileSync } from 'node:fs'
     appendFileSync(${JSON.stringify(shop.path('starts'))}, '.')
     await import(${JSON.stringify(pathToFileURL(real))})`,
  )
  copies = createCopies({ program, version: '0' })
})
afterEach(() => shop.remove())

const starts = () => readFileSync(shop.path('starts')).length
const hashOf = async (file: string) => (await copies.hashContent(file, shop.path('work'), shop)).hash
const fileWith = (name: string) =>
  shop.database(name, `PRAGMA journal_mode = WAL; CREATE TABLE t (a); INSERT INTO t VALUES ('${name}')`)

test('successive hashes share a process, which keeps no lock', async () => {
  for (const name of ['one', 'two', 'three']) {
    const file = fileWith(name)
    expect(await hashOf(file)).toBe(hashContent({ file }).hash)
    // This needs the file alone.
    shop.database(name, 'PRAGMA journal_mode = DELETE')
    expect(shop.rows(name, 'PRAGMA journal_mode')).toEqual([['delete']])
  }
  expect(starts()).toBe(1)
})

test('a process whose job has failed gets no other', async () => {
  writeFileSync(shop.path('text'), 'This is not a database.'.repeat(100))
  await expect(hashOf(shop.path('text'))).rejects.toThrow('not a database')
  await hashOf(fileWith('one'))
  expect(starts()).toBe(2)
})

test('successive counts share a process, and no count waits for another', async () => {
  const count = (name: string) => copies.countCopy(fileWith(name), shop)
  const counts = [...(await Promise.all([count('one'), count('two')])), await count('three')]
  expect([counts, starts()]).toEqual([Array(3).fill({ tables: 1, rows: 1 }), 2])
})
