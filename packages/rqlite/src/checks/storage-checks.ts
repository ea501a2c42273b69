import { existsSync } from 'node:fs'
import { link, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { KEEP_FILE_MARK } from '../internals/data-directory.js'
import { raftLogEnd } from '../internals/raft-log.js'
import { replicaFiles } from '../internals/replica-files.js'
import { rewriteRaftLog } from '../internals/rewrite-raft-log.js'
import { snapshotIndexOnDisk } from '../internals/voters-on-disk.js'
import type { Check } from './check.js'
import type { FileConnection } from './lab.js'
import { expectValue } from './lab-replica.js'

/* Checks of what rqlited keeps on disk: the SQLite file, the snapshots and the Raft log. */

export const fileReads: Check = {
  name: 'file-reads',
  assumes: 'its SQLite file has each acknowledged write: awake, asleep and after a wake',
  protectsData: true,
  async run(lab) {
    const one = await lab.founder()
    const { database, data } = replicaFiles(one.directory)
    const expectInFile = (when: string, ids: readonly number[]): void => {
      const file = lab.openFile(database)
      try {
        expectValue(`rows in the file ${when}`, idsIn(file), ids)
      } finally {
        file.close()
      }
    }
    expectInFile('after a write', [1])
    await one.sleep()
    expectInFile('of a sleeping replica', [1])
    const wouldKeep = existsSync(join(data, KEEP_FILE_MARK))
    // A second name keeps the inode from being used again.
    const old = join(one.dataDir, 'old.sqlite')
    await link(database, old)
    await one.restart()
    await one.write(2)
    expectInFile('after a wake and a write', [1, 2])
    expectValue('a start builds a new file', (await stat(database)).ino !== (await stat(old)).ino, true)
    return wouldKeep ? `it would keep its SQLite file over a restart, so the node deletes ${KEEP_FILE_MARK}` : undefined
  },
}

export const snapshots: Check = {
  name: 'snapshots',
  assumes: 'the node can read its snapshots and shorten its Raft log, and it starts from them',
  protectsData: true,
  async run(lab) {
    const one = await lab.founder()
    expectValue('the first snapshot succeeds', await one.snapshot(), true)
    await one.write(2)
    const { lastLogIndex, snapshotIndex } = await one.client.status()
    expectValue('the snapshot in its status', snapshotIndex, lastLogIndex - 1)
    await one.sleep()
    expectValue('the last entry in the snapshot', await snapshotIndexOnDisk(one.directory), lastLogIndex)
    expectValue('the last entry in the log', await raftLogEnd(one.directory), lastLogIndex)
    await rewriteRaftLog(one.directory, lastLogIndex)
    await one.restart()
    await one.expectRows('after a start from snapshots', [1, 2])
    return undefined
  },
}

export const stops: Check = {
  name: 'stops',
  assumes: 'it loses no write through SIGKILL or SIGTERM',
  protectsData: true,
  async run(lab) {
    const one = await lab.founder()
    await one.crash()
    await one.restart()
    await one.write(2)
    await one.halt()
    const hasSnapshot = (await snapshotIndexOnDisk(one.directory)) !== undefined
    await one.restart()
    await one.expectRows('after SIGKILL and SIGTERM', [1, 2])
    return hasSnapshot ? 'it takes a snapshot on SIGTERM, so the node kills a replica that may lack a write' : undefined
  },
}

/** The snapshot has had its time by then, so nothing should be left to wait for. */
const STALL_MS = 5_000

export const longReads: Check = {
  name: 'long-reads',
  assumes: 'a read that blocks a snapshot leaves no hole in the next one, and does not stall writes',
  protectsData: true,
  async run(lab) {
    const one = await lab.founder()
    await one.snapshot()
    await one.write(2)
    let file: FileConnection | undefined = lab.openFile(replicaFiles(one.directory).database)
    const endRead = async (): Promise<void> => {
      file?.close()
      file = undefined
    }
    let [wasEnded, isStalled] = [false, false]
    try {
      file.begin()
      idsIn(file)
      await one.snapshot(endRead)
      wasEnded = file === undefined
      isStalled = await one.client.readThroughRaft({ timeoutMs: STALL_MS }).then(
        () => false,
        () => true,
      )
    } finally {
      await endRead()
    }
    await one.write(3)
    await lab.until('the next snapshot succeeds', () => one.snapshot())
    await one.crash()
    await one.restart()
    await one.expectRows('after a snapshot that a read had blocked', [1, 2, 3])
    if (isStalled) return { warning: 'a long read that blocks a snapshot stalls all writes of its database' }
    return wasEnded ? 'its snapshots wait for reads, so the node ends long reads first' : undefined
  },
}

/** The keys in the table of a lab. */
export const idsIn = (file: FileConnection): readonly unknown[] => {
  const { rows } = file.read({ sql: 'SELECT id FROM t ORDER BY id', params: [] }, { rowsMax: 100, bytesMax: 10_000 })
  return (JSON.parse(rows) as unknown[][]).flat()
}
