import { test } from '@jest/globals'
import { playBackupModel } from '../suites/backup-model.js'

const SEEDS = 40 * Number(process.env.DBCLUSTER_TEST_REPEAT ?? 1)

test(`in ${SEEDS} random histories of a database, a restore gives what was there`, () => playBackupModel(101, SEEDS))
