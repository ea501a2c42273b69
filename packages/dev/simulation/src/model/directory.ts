import type { StopRecord } from '@dbcluster/protocol'
import { RaftLog } from './raft/raft-log.js'

/** A flipped bit that the host can find alone. */
interface Harm {
  /** In the SQLite file or the snapshot; in the Raft state; or in both twins. */
  readonly place: 'twin' | 'state' | 'rows'
  /** When it flipped, in virtual milliseconds. */
  readonly sinceMs: number
}

/** A replica's directory. */
export interface Directory {
  readonly clusterId: string
  readonly raftId: string
  /** The history that its log is of. */
  recovery: number
  log: RaftLog
  /** HTTP port of its last process. */
  httpPort: number
  stopRecord: StopRecord | undefined
  /** Where its log ended at the last planned stop that took a snapshot. */
  snapshotIndex: number
  /** Launches counted in the directory; an older copy has fewer than are counted outside. */
  launches: number
  harm: Harm | undefined
  /** Stands for the free space in its pages, which changes its checksum and no row. */
  slack: number
}

export const createDirectory = (of: { readonly clusterId: string; readonly raftId: string }): Directory => ({
  clusterId: of.clusterId,
  raftId: of.raftId,
  recovery: 0,
  log: new RaftLog(),
  httpPort: 0,
  stopRecord: undefined,
  snapshotIndex: 0,
  launches: 0,
  harm: undefined,
  slack: 0,
})

/** Whether no configuration follows its snapshot. */
export const hasVotersInSnapshot = (directory: Directory | undefined): boolean =>
  directory !== undefined && directory.log.configurationIndex <= directory.snapshotIndex

/** As a backup of the directory would be. */
export const copyDirectory = (directory: Directory): Directory => ({ ...directory, log: directory.log.copy() })

/** What a machine's disk holds of replicas, by the name of their database: directories, and the launches that are counted outside of them. */
export interface DiskCopy {
  readonly directories: Map<string, Directory>
  readonly marks: Map<string, number>
}

export const copyDisk = ({ directories, marks }: DiskCopy): DiskCopy => ({
  directories: new Map([...directories].map(([name, directory]) => [name, copyDirectory(directory)])),
  marks: new Map(marks),
})
