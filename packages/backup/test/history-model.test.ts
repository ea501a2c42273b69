import { test } from '@jest/globals'
import { playHistoryModel } from './suites/history-model.js'

test('in random weeks of a database, each moment is restored as it was, or is a gap', () => playHistoryModel(2, 4))

test('a database that is replaced right after a set-back gives no abandoned state without a note', () =>
  playHistoryModel(33, 1))
