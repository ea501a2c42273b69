import { execFileSync } from 'node:child_process'
import { closeSync, mkdirSync, mkdtempSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { mkdir } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { LEVEL } from '@dbcluster/protocol'
import { afterEach, beforeEach, expect, test } from '@jest/globals'
import { leaveLastState, readLastState } from '../src/host/removal/last-state.js'
import { launchedMember } from '../src/host/start/launch-mark.js'
import { prepareLineage } from '../src/host/start/lineage.js'
import { readStopRecord } from '../src/host/stop-record.js'
import { readDataLevel } from '../src/index.js'
import { replicaFiles } from '../src/internals/replica-files.js'
import { votersOnDisk } from '../src/internals/voters-on-disk.js'
import { isOfThisBoot, readMark, writeMark } from '../src/power/snapshot-records.js'
import { writeDataLevel } from '../src/process/marked-files.js'
import { readProcStat } from '../src/process/proc-files.js'
import { readProcessRecord } from '../src/process/process-record.js'
import { readMember } from '../src/process/raft-state.js'

let dataDir: string
let directory: string
beforeEach(() => {
  dataDir = mkdtempSync(join(tmpdir(), 'dbcluster-marks-'))
  directory = join(dataDir, 'app_one')
  mkdirSync(directory)
})
afterEach(() => rmSync(dataDir, { recursive: true }))

const restart = () =>
  prepareLineage(directory, {
    start: { kind: 'restart' },
    recovery: 0,
    self: { id: 'a', address: 'h:1' },
    stopStrays: async () => {},
  })

const READERS = {
  member: () => readMember(directory),
  process: () => readProcessRecord(replicaFiles(directory)),
  stopped: () => readStopRecord(directory),
  launch: () => launchedMember(directory),
  history: restart,
  recover: restart,
  removed: () => readLastState(directory),
}

test('a file gets the level of its data directory, which never falls', async () => {
  const written = async (): Promise<unknown> => {
    await leaveLastState(directory, { generation: 1, rank: 0 })
    return JSON.parse(readFileSync(replicaFiles(directory).removed, 'utf8'))
  }
  expect(await written()).toEqual({ level: 1, generation: 1, rank: 0 })
  await writeDataLevel(dataDir, 2)
  await writeDataLevel(dataDir, 1)
  expect(readDataLevel(dataDir)).toBe(2)
  expect(await written()).toEqual({ level: 2, generation: 1, rank: 0 })
})

test('a stop record is read without its mark, because nodes send it to each other', async () => {
  const record = { clusterId: 'c'.repeat(32), run: 1, lastIndex: 9, lastTerm: 2, voters: [] }
  writeFileSync(replicaFiles(directory).stopped, JSON.stringify({ level: 2, ...record }))
  expect(await readStopRecord(directory)).toStrictEqual(record)
})

test.each(Object.entries(READERS))('%s.json of a newer release is refused by name', async (name, read) => {
  const path = join(directory, `${name}.json`)
  writeFileSync(path, JSON.stringify({ level: LEVEL + 1, form: 'another' }))
  await expect(read()).rejects.toMatchObject({ code: 'VERSION_TOO_OLD', message: expect.stringContaining(path) })
})

test('the data directory of a newer release is refused', () => {
  writeFileSync(join(dataDir, 'level.json'), JSON.stringify({ level: LEVEL + 1 }))
  expect(() => readDataLevel(dataDir)).toThrow(expect.objectContaining({ code: 'VERSION_TOO_OLD' }))
})

test('a file that a loss of power has emptied counts as missing, and one that cannot be read does not', async () => {
  const { process, member } = replicaFiles(directory)
  writeFileSync(process, '')
  expect(await READERS.process()).toBeUndefined()
  mkdirSync(member)
  await expect(READERS.member()).rejects.toMatchObject({ code: 'EISDIR' })
})

/** Takes all free descriptors of this process during the work. A lower limit makes that cheap. */
const withoutDescriptors = async (work: () => Promise<unknown>): Promise<unknown> => {
  const prlimit = (...args: readonly string[]): string =>
    execFileSync('prlimit', [`--pid=${process.pid}`, ...args], { encoding: 'utf8' }).trim()
  const before = prlimit('--nofile', '--noheadings', '--output=SOFT')
  prlimit('--nofile=1000:')
  const taken: number[] = []
  try {
    expect(() => {
      for (;;) taken.push(openSync('/dev/null', 'r'))
    }).toThrow('EMFILE')
    return await work()
  } finally {
    for (const descriptor of taken) closeSync(descriptor)
    prlimit(`--nofile=${before}:`)
  }
}

test.each<[string, () => Promise<unknown>]>([
  ['the mark of a snapshot', () => readMark(directory)],
  ['the id of this boot', async () => isOfThisBoot({})],
  ['the snapshots', () => votersOnDisk(directory)],
  ['a process', () => readProcStat(process.pid)],
])('a lack of descriptors does not pass for the absence of %s', async (_, read) => {
  await writeMark(directory, undefined)
  await mkdir(join(directory, 'rqlite', 'rsnapshots'), { recursive: true })
  await expect(withoutDescriptors(read)).rejects.toMatchObject({ code: 'EMFILE' })
})
