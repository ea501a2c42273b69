import type { MetadataRecord } from '@dbcluster/protocol'
import { joinRecords } from '../src/merge.js'

/** The joined record only. */
export const mergeRecords = (a: MetadataRecord, b: MetadataRecord): MetadataRecord => joinRecords(a, b)
