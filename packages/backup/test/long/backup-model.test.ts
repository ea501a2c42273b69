import { test } from '@jest/globals'
import { playBackupModel } from '../suites/backup-model.js'

const SEEDS = 40
const FIRSTS = Array.from({ length: Number(process.env.DBCLUSTER_TEST_REPEAT ?? 1) }, (_, round) => 101 + round * SEEDS)

test.each(FIRSTS)(`in ${SEEDS} random histories of a database from seed %d, a restore gives what was there`, (first) =>
  playBackupModel(first, SEEDS),
)

test.each(FIRSTS)('the same holds from seed %d when sleepers take writes', (first) =>
  playBackupModel(first, SEEDS / 2, { hasDeltas: true }),
)
