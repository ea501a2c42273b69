/** Long tests do everything this many times as often: `DBCLUSTER_TEST_REPEAT=10 npm run test:long`. */
export const REPEAT = Number(process.env.DBCLUSTER_TEST_REPEAT ?? 1)

/** Chooses which of their seeds the costly random tests play. The test runner derives it from the commit. */
export const PART = Number(process.env.DBCLUSTER_TEST_PART ?? 0)
