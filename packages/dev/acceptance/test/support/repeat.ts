/** Long tests do everything this many times as often: `DBCLUSTER_TEST_REPEAT=10 npm run test:long`. */
export const REPEAT = Number(process.env.DBCLUSTER_TEST_REPEAT ?? 1)

/** Chooses which of their seeds the costly random tests play. The test runner derives it from the commit. */
export const PART = Number(process.env.DBCLUSTER_TEST_PART ?? 0)

/**
 * One of several costly variants of a test: commits take turns. A repeated run gets all of them, as does a file that runs without the runner.
 * @param shift lets the tests of one run get different variants
 */
export const inTurn = <T>(variants: readonly T[], shift = 0): T[] =>
  variants.filter(
    (_, at) => REPEAT > 1 || process.env.DBCLUSTER_TEST_PART === undefined || at === (PART + shift) % variants.length,
  )

/** Every second one of many costly variants. The next commit gets the others, as with {@link inTurn}. */
export const halfInTurn = <T>(variants: readonly T[]): T[] =>
  variants.filter((_, at) => inTurn([0, 1]).includes(at % 2))
