import { expect, it } from '@jest/globals'
import { copiesWhileWritten } from '../suites/copies-while-written.js'
import { copiesProgram } from '../support/copies-program.js'
import { Workshop } from '../support/workshop.js'

const REPEAT = Number(process.env.DBCLUSTER_TEST_REPEAT ?? 1)

/** In CI, `copy-database` copies a small database in the same way. */
const PAGES = REPEAT === 1 && process.env.DBCLUSTER_TEST_VARIANTS === 'first' ? [8_000] : [1_000, 20_000]

it.each(PAGES)('many copies of a database of %i pages that is written', async (pages) => {
  const workshop = new Workshop(copiesProgram())
  try {
    await copiesWhileWritten(workshop, 3 * REPEAT, pages)
    expect(workshop.files()).toContain('copy-2.sqlite')
  } finally {
    workshop.remove()
  }
})
