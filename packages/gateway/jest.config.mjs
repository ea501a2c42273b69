import { jestConfig } from '../../configs/tooling/jest.mjs'

// Its `afterEach` must apply to all files of a group, not only to the first that imports it.
export default jestConfig({ setupFilesAfterEnv: ['<rootDir>/test/support/make.ts'] })
