import { createRequire } from 'node:module'
import { runInContext } from 'node:vm'
import { finishLogs, logsFolderOf } from './failure-logs.mjs'

/** The copy that jest itself would use. */
const { TestEnvironment } = ['jest', '@jest/core', 'jest-config'].reduce(
  (from, name) => createRequire(from.resolve(name)),
  createRequire(import.meta.url),
)('jest-environment-node')

/** Globals that no test replaces. Fake timers replace `Date`, `performance` and the timers. */
const FIXED_GLOBALS = `Array, ArrayBuffer, BigInt, Boolean, Buffer, DataView, Error, Float64Array, Int32Array, JSON, Map, Math, Number,
  Object, Promise, Reflect, RegExp, Set, String, Symbol, Uint8Array, Uint16Array, Uint32Array, WeakMap, WeakSet`

/** jest's environment for Node.js, with fast globals, the logs of failures, and a way to run several test files as one. */
// biome-ignore lint/style/noDefaultExport: jest takes an environment from there
export default class Environment extends TestEnvironment {
  /** Undefined if the user has named a folder, which keeps all logs. */
  #logs
  #hasFinished = false
  #hasFailed = false

  constructor(config, context) {
    super(config, context)
    if (process.env.DBCLUSTER_TEST_LOGS) return
    this.#logs = logsFolderOf(context.testPath)
    this.global.process.env.DBCLUSTER_TEST_LOGS = this.#logs
  }

  async teardown() {
    if (this.#logs !== undefined) finishLogs(this.#logs, this.#hasFinished && !this.#hasFailed)
    await super.teardown()
  }

  async setup() {
    await super.setup()
    // In a sandbox, each read of a global calls into C++. A constant of the same name hides the global, and costs nothing.
    runInContext(`const { ${FIXED_GLOBALS} } = globalThis`, this.getVmContext())
  }

  handleTestEvent({ name, test }, state) {
    if (name === 'hook_failure' || name === 'error' || (name === 'test_done' && test.errors.length > 0))
      this.#hasFailed = true
    if (name === 'run_finish') this.#hasFinished = true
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
