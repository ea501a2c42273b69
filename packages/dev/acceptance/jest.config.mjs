import { createRequire } from 'node:module'
import { jestConfig } from '../../../configs/tooling/jest.mjs'
import { bundledPackages } from '../../../configs/tooling/tests/bundle-packages.mjs'

const BUNDLED = ['testkit', 'testkit/machines', 'client', 'protocol', 'auth', 'rqlite', 'gateway/test-responses']

export default jestConfig({
  moduleNameMapper: await bundledPackages(
    BUNDLED.map((name) => `@dbcluster/${name}`),
    import.meta.url,
  ),
  globalSetup: createRequire(import.meta.url).resolve('@dbcluster/testkit/build-apps'),
  setupFilesAfterEnv: ['<rootDir>/test/support/check-responses.ts'],
  // A cluster is started for each file, and the machine may be small: one at a time.
  maxWorkers: 1,
})
