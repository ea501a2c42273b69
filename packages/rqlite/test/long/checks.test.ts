import { existsSync } from 'node:fs'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals'
import { type CheckResult, checkRqlited, RQLITED_CHECKS } from '../../src/index.js'
import { type Differences, imitate, openFile } from '../support/imitation.js'
import { binaryUnderTest } from '../support/rqlited.js'
import { PLAYS_ALL } from '../support/variants.js'

let directory: string
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'dbcluster-imitation-'))
})
afterEach(() => rm(directory, { recursive: true, force: true }))

const check = async (name: string, differences: Differences, limitMs = 60_000): Promise<CheckResult | undefined> => {
  const [result] = await checkRqlited({
    binary: await imitate(directory, differences),
    openFile,
    only: [name],
    limitMs,
  })
  return result
}

test('the rqlited under test passes all checks, and nothing stays behind', async () => {
  const binary = await binaryUnderTest()
  const lab = join(directory, 'lab')
  const results = await checkRqlited({ binary, openFile, directory: lab })
  expect(results.map(({ name }) => name)).toEqual(RQLITED_CHECKS)
  const known = binary.capabilities.checksRaftClients ? [] : ['client-certificates', 'sqlite-version']
  expect(results.filter(({ status }) => status !== 'ok')).toMatchObject(
    known.map((name) => ({ name, status: 'warning' })),
  )
  expect(existsSync(lab)).toBe(false)
}, 300_000)

describe('a difference that dbcluster handles passes, and is named', () => {
  const lowerCase: Differences = { replace: [['"Voter"', '"voter"']] }
  test.each<[string, string, Differences]>([
    ['status', 'lower case', lowerCase],
    ['creation', 'three replicas', lowerCase],
    ['file-reads', 'deletes clean_snapshot', { keepsFileWith: 'clean_snapshot' }],
    ['stops', 'snapshot on SIGTERM', { snapshotOnSigterm: true }],
    ['changed-voters', 'requests a whole one', { emptyWalStatus: 204 }],
    ['changed-voters', 'requests a whole one', { emptyWalStatus: 500 }],
    ['changed-addresses', 'new addresses', { emptyWalStatus: 204 }],
    ['long-reads', 'ends long reads', { waitsForReads: true, version: 'v9.4.5' }],
  ])(
    '%s: %s',
    async (name, found, differences) => {
      expect(await check(name, differences)).toEqual({ name, status: 'ok', message: expect.stringContaining(found) })
    },
    120_000,
  )
})

describe('any other difference breaks its check', () => {
  const rows: [string, CheckResult['status'], string, Differences, limitMs?: number][] = [
    ['status', 'failed', 'the voters: expected', { replace: [['"Voter"', '"VOTING"']] }],
    ['status', 'failed', 'fsmIndex', { replace: [['"fsm_index"', '"fsm"']] }],
    ['creation', 'failed', 'the number of voters', { replace: [['"suffrage"', '"role"']] }],
    ['file-reads', 'failed', 'after a wake and a write: expected [1,2], found [1]', { keepsFileWith: 'other_mark' }],
    ['snapshots', 'failed', 'the snapshot in its status', { replace: [['"last_snapshot_index"', '"snapshot"']] }],
    ['stops', 'failed', 'rows after SIGKILL', { replace: [['\\[\\[1\\],', '[']] }],
    ['long-reads', 'failed', 'no hole', { ignoresFullNeeded: true }],
    ['long-reads', 'warning', 'stalls all writes', { waitsForReads: true }],
    ['changed-voters', 'failed', 'the voters in the snapshot', { emptyWalStatus: 204, ignoresFullNeeded: true }],
    ['changed-addresses', 'failed', 'serves after a restart', { forgets: ['rsnapshots'] }, 20_000],
    ['start-from-file', 'failed', 'starts from a snapshot', { forgets: ['rsnapshots', 'raft.db'] }, 10_000],
    ['live-log', 'warning', 'writes in the log: expected 1, found 0', { replace: [['"fsm_index"', '"fsm"']] }],
    ['replay', 'warning', 'ECONNREFUSED', { deaf: true }],
    ['election', 'warning', 'serves after a bootstrap', { deaf: true }, 3_000],
    [
      'error-texts',
      'failed',
      'expected SQLITE_CONSTRAINT_UNIQUE',
      { replace: [['UNIQUE constraint failed', 'duplicate']] },
    ],
    ['error-texts', 'failed', 'expected SQLITE_FULL', { replace: [['database or disk is full', 'no space']] }],
    ['error-texts', 'failed', 'expected NO_LEADER', { replace: [['leader not found', 'who leads?']] }],
    ['values', 'failed', 'a row: expected', { replace: [['9223372036854775807', '9223372036854775800']] }],
    ['credentials', 'failed', 'expected 401, found 200', { without: ['-auth'] }],
    [
      'client-certificates',
      'warning',
      'without a certificate',
      { without: ['-node-verify-client'], version: 'v10.2.7' },
    ],
    ['sql-functions', 'failed', 'found ["unhex"]', { replace: [['"unhex"', '"other"']] }],
    ['sql-functions', 'warning', 'functions: uuid', { replace: [['"randomblob"', '"uuid"']] }],
    ['sqlite-version', 'warning', 'found "3.', { replace: [['"3\\.\\d+\\.\\d+"', '"4.0.0"']] }],
  ]
  // CI breaks each check in one way for each status.
  const played = rows.filter(
    ([name, status], at) => PLAYS_ALL || rows.findIndex((row) => row[0] === name && row[1] === status) === at,
  )
  test.each(
    played.map(([name, status, found, differences, limitMs]) => ({ name, status, found, differences, limitMs })),
  )(
    '$name, $status: $found',
    async ({ name, status, found, differences, limitMs }) => {
      const expected = {
        name,
        status,
        message: expect.stringContaining(found),
        hint: expect.stringContaining('8.43.4'),
      }
      expect(await check(name, differences, limitMs)).toEqual(expected)
    },
    120_000,
  )
})
