/** Long tests do everything this many times as often: `DBCLUSTER_TEST_REPEAT=10 npm run test:long`. */
export const REPEAT = Number(process.env.DBCLUSTER_TEST_REPEAT ?? 1)
