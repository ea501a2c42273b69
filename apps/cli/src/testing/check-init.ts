import { DbClusterError } from '@dbcluster/client'

const isRecord = (value: unknown): value is object =>
  typeof value === 'object' && value !== null && !Array.isArray(value)

/** `dbcluster dev` checks the values of `nodes` and `set`. */
const OPTIONS = new Map<string, readonly [expected: string, fits: (value: unknown) => boolean]>([
  [
    'migrations',
    ['the path or the file URL of a folder', (value) => typeof value === 'string' || value instanceof URL],
  ],
  ['prepare', ['a function', (value) => typeof value === 'function']],
  ['nodes', ['a whole number', Number.isInteger]],
  ['set', ["an object such as { 'database.max_size': '1MiB' }", isRecord]],
])

/** Checks the options of `startTestCluster` for callers without types. @throws DbClusterError `CONFIG_INVALID` */
export const checkInit = (init: unknown): void => {
  const refuse = (message: string): never => {
    throw new DbClusterError('CONFIG_INVALID', `startTestCluster: ${message}`, {
      hint: `its options are ${[...OPTIONS.keys()].join(', ')} (docs/testing.md)`,
    })
  }
  if (!isRecord(init)) refuse(`expected an object with options, found ${String(init)}`)
  for (const [name, value] of Object.entries(init as object)) {
    const [expected, fits] = OPTIONS.get(name) ?? refuse(`there is no option ${name}`)
    if (value !== undefined && !fits(value)) refuse(`${name} must be ${expected}, found ${String(value).slice(0, 60)}`)
  }
}
