/** A test file that consists of the files in DBCLUSTER_TEST_GROUP. jest then loads the sources of their package only once. */
import { resolve } from 'node:path'

const { afterAll, describeAsync } = globalThis
const { jest } = import.meta

for (const file of JSON.parse(process.env.DBCLUSTER_TEST_GROUP)) {
  await describeAsync(file, async () => {
    await import(resolve(file))
    afterAll(() => {
      jest.restoreAllMocks()
      jest.useRealTimers()
    })
  })
}
