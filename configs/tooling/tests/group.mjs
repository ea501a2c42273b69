/** A test file that consists of the files in DBCLUSTER_TEST_GROUP. jest then loads the sources of their package only once. */
import { appendFileSync } from 'node:fs'
import { resolve } from 'node:path'

const { afterAll, beforeAll, describeAsync } = globalThis
const { jest } = import.meta
/** Fake timers replace the other clocks. */
const { uptime } = process

for (const file of JSON.parse(process.env.DBCLUSTER_TEST_GROUP)) {
  await describeAsync(file, async () => {
    let startedAt
    beforeAll(() => {
      startedAt = uptime()
    })
    await import(resolve(file))
    afterAll(() => {
      jest.restoreAllMocks()
      jest.useRealTimers()
      appendFileSync(process.env.DBCLUSTER_TEST_DURATIONS, `${JSON.stringify([file, uptime() - startedAt])}\n`)
    })
  })
}
