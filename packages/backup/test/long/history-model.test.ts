import { test } from '@jest/globals'
import { playHistoryModel } from '../suites/history-model.js'

const SEEDS = 40
const ROUNDS = Number(process.env.DBCLUSTER_TEST_REPEAT ?? 1)
const FIRSTS = Array.from({ length: ROUNDS }, (_, round) => 101 + round * SEEDS)

test.each(FIRSTS)(`in ${SEEDS} random plays from seed %d, each moment is restored as it was, or is a gap`, (first) =>
  playHistoryModel(first, SEEDS),
)

test.each(FIRSTS)('the same holds from seed %d when sleepers take writes', (first) =>
  playHistoryModel(first, SEEDS / 2, { hasDeltas: true }),
)
