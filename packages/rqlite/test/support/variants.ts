/** The test runner asks for the first variant only. `npm run test:release` plays all, as does a file that runs without the runner. */
export const PLAYS_ALL =
  Number(process.env.DBCLUSTER_TEST_REPEAT ?? 1) > 1 || process.env.DBCLUSTER_TEST_VARIANTS !== 'first'
