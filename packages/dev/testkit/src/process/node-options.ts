/**
 * The options of Node.js that the programs of a test inherit. The test runner makes V8 optimize later and keep its compiled code,
 * which saves processor time in programs that run for a minute. Benchmarks and torture have no such options, so their programs run as users start them.
 */
export const NODE_OPTIONS: readonly string[] = process.execArgv.filter((option) =>
  /^--(interrupt-budget=|invocation-count-for-turbofan=|no-flush-bytecode$)/.test(option),
)
