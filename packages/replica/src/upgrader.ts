import type { StopRecord } from '@dbcluster/protocol'

/**
 * Whether a sleeping replica may have commits in its write-ahead log. One that stopped before release 0.6.0 may, until it gets a
 * checksum: that check also shows that the log is empty.
 */
export const mayHaveCommitsInLog = ({ run, checksum }: StopRecord): boolean => run > 0 && checksum === undefined
