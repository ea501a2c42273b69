import { test } from '@jest/globals'
import { playBackupModel } from './suites/backup-model.js'

test('in random months of a database, a restore gives what was there', () => playBackupModel(1, 4))
