import { test } from '@jest/globals'
import { playBackupModel } from './suites/backup-model.js'

test('in random months of a database, a restore gives what was there', () => playBackupModel(1, 4))

test('the same holds when sleepers take writes', () => playBackupModel(1, 4, { hasDeltas: true }))

test('after a set-back that reaches the index of the last backup, that backup does not stand in for a lost one', () =>
  playBackupModel(263911469, 1))
