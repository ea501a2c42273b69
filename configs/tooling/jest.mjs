import { existsSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { bundledLibraries } from './tests/bundle-libraries.mjs'

/**
 * Tests that take long are in this folder of their package. They run only when the command line names the folder or one
 * of its files: `test:long` does.
 */
const LONG = 'test/long/'
const namesLong = process.argv.some((argument) => argument.includes(LONG.slice(0, -1)))

const tool = (name) => fileURLToPath(new URL(name, import.meta.url))

// A test that hangs fails after this time. It says nothing about speed: the machine may be slow, or busy.
const MINUTE_MS = 60_000
const LONG_LIMIT_MS = 15 * MINUTE_MS

/**
 * Tests run the TypeScript sources of every workspace package (the `@dbcluster/source` condition of its exports map),
 * so that one package's tests need no build of the others.
 */
export const jestConfig = ({ moduleNameMapper, ...overrides } = {}) => ({
  testEnvironment: tool('tests/environment.mjs'),
  testEnvironmentOptions: { customExportConditions: ['@dbcluster/source', 'node', 'node-addons'] },
  extensionsToTreatAsEsm: ['.ts'],
  setupFiles: [
    tool('promise-with-resolvers.mjs'),
    ...(existsSync('node_modules/fast-check') ? [tool('tests/seed-fast-check.mjs')] : []),
  ],
  transform: {
    '^.+\\.ts$': [
      '@swc/jest',
      {
        jsc: { target: 'es2022', parser: { syntax: 'typescript' }, experimental: { keepImportAttributes: true } },
        module: { type: 'es6' },
        sourceMaps: 'inline',
      },
    ],
  },
  moduleNameMapper: { '^(\\.{1,2}/.*)\\.js$': '$1', ...bundledLibraries(), ...moduleNameMapper },
  testMatch: ['<rootDir>/test/**/*.test.ts', '<rootDir>/src/**/*.test.ts'],
  testPathIgnorePatterns: ['/node_modules/', ...(namesLong ? [] : [`<rootDir>/${LONG}`])],
  testTimeout: namesLong ? LONG_LIMIT_MS : 5 * MINUTE_MS,
  passWithNoTests: true,
  reporters: ['default', tool('tests/tally-reporter.mjs')],
  ...overrides,
})
