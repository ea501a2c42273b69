import { test } from '@jest/globals'
import { playHistoryModel } from './suites/history-model.js'

test('in random weeks of a database, each moment is restored as it was, or is a gap', () => playHistoryModel(1, 4))
