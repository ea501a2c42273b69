import { test } from '@jest/globals'
import { playHistoryModel } from './suites/history-model.js'

test('in random weeks of a database, each moment is restored as it was, or is a gap', () => playHistoryModel(2, 4))

test('the same holds when sleepers take writes', () => playHistoryModel(1, 4, { hasDeltas: true }))

test('other nodes store the first entries that a new leader lacks, while the first image waits for the store', () =>
  playHistoryModel(263, 1))

test('writes that a slow clock dated before all nodes restarted do not pass for earlier ones', () =>
  playHistoryModel(645, 1))

test('a restore after the end of the history names no time before the writes that it has', () =>
  playHistoryModel(715, 1))

test('followers that had no report since a recovery store the last writes of a deleted database', () =>
  playHistoryModel(997, 1))

test('a guessed time of a deleted database does not hide that the next one may have begun', () =>
  playHistoryModel(393, 1))

test.each([
  ['a replaced database that only lacks a read does not pass for its successor', 56],
  ['a successor with a cut log has a gap from its first image on, if the set-back is found late', 578],
  ['a database that is replaced right after it gives no abandoned state without a note', 33],
  ['a new lineage gets its image at once, although the followers have not listed the store', 340],
  ['a log that still has its first entry does not pass for the abandoned time', 301],
  ['a log that differs only within a gap begins a new lineage', 171],
])('after a set-back, %s', (_, seed) => playHistoryModel(seed, 1))

test('a log that is cut at the end of the store before its comparison does not mix both times', () =>
  playHistoryModel(263911443, 1))
