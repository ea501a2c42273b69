import { createRequire } from 'node:module'
import { runInContext } from 'node:vm'

/** The copy that jest itself would use. */
const { TestEnvironment } = ['jest', '@jest/core', 'jest-config'].reduce(
  (from, name) => createRequire(from.resolve(name)),
  createRequire(import.meta.url),
)('jest-environment-node')

/** Globals that no test replaces. Fake timers replace `Date`, `performance` and the timers. */
const FIXED_GLOBALS = `Array, ArrayBuffer, BigInt, Boolean, Buffer, DataView, Error, Float64Array, Int32Array, JSON, Map, Math, Number,
  Object, Promise, Reflect, RegExp, Set, String, Symbol, Uint8Array, Uint16Array, Uint32Array, WeakMap, WeakSet`

/** jest's environment for Node.js, with fast globals, and with a way to run several test files as one. */
// biome-ignore lint/style/noDefaultExport: jest takes an environment from there
export default class Environment extends TestEnvironment {
  async setup() {
    await super.setup()
    // In a sandbox, each read of a global calls into C++. A constant of the same name hides the global, and costs nothing.
    runInContext(`const { ${FIXED_GLOBALS} } = globalThis`, this.getVmContext())
  }

  handleTestEvent({ name }, state) {
    if (name !== 'setup') return
    // Like `describe`, which cannot wait for an import. The hooks at the top of a file then apply to that file only.
    this.global.describeAsync = async (title, define) => {
      const parent = state.currentDescribeBlock
      this.global.describe(title, () => undefined)
      state.currentDescribeBlock = parent.children.at(-1)
      await define()
      state.currentDescribeBlock = parent
    }
  }
}
