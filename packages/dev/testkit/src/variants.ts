/** How much a costly test plays: less in CI, and everything before a release. */
import type { TestClusterInit } from './cluster/test-cluster.js'

/** Long tests do everything this many times as often: `DBCLUSTER_TEST_REPEAT=10 npm run test:long`. */
export const REPEAT = Number(process.env.DBCLUSTER_TEST_REPEAT ?? 1)

/** The test runner asks for the first variant only. `npm run test:release` plays all, as does a file that runs without the runner. */
export const PLAYS_ALL = REPEAT > 1 || process.env.DBCLUSTER_TEST_VARIANTS !== 'first'

/**
 * The costly variants of a test that this run plays: the first, or all.
 * @param shift lets the tests of one run get different variants
 */
export const inTurn = <T>(variants: readonly T[], shift = 0): T[] =>
  variants.filter((_, at) => PLAYS_ALL || at === shift % variants.length)

/** Every second one of many costly variants, or all, as with {@link inTurn}. */
export const halfInTurn = <T>(variants: readonly T[], shift = 0): T[] =>
  variants.filter((_, at) => PLAYS_ALL || at % 2 === shift % 2)

/** For tests that are not about replicas: one node, which costs a third. With all variants, the cluster has its three nodes. */
export const ofAnySize = (init: Omit<TestClusterInit, 'nodes'>): TestClusterInit =>
  PLAYS_ALL ? init : { ...init, nodes: 1, sets: ['database.replication_factor=1', ...(init.sets ?? [])] }

/** The index of the last node in a cluster {@link ofAnySize}. */
export const LAST_NODE = PLAYS_ALL ? 2 : 0
