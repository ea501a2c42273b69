import { replaceDurably } from '@dbcluster/base'
import { BOLT, type BoltEntry, BoltFile } from './bolt-file.js'
import { pack } from './msgpack.js'
import { CURRENT_TERM, currentTerm, keyOf, LOG_BUCKET, raftLogFile, raftLogSize, STAND_IN } from './raft-log.js'

/** BoltDB takes the size of pages from the file. */
const PAGE_BYTES = 4_096
/** Each bucket becomes one leaf. A replica that sleeps has only a few entries behind its snapshot. */
const ENTRIES_MAX = 1_000
/** A leaf has at most 65,535 entries, and the new file is built in memory. BoltDB splits the leaf at its first write. */
export const WHOLE_LOG_MAX = { entries: 65_000, bytes: 256 * 1024 * 1024 } as const
/** The pages before it are the two meta pages and the free list. */
const FIRST_LEAF = 3

/** `LogNoop` of hashicorp/raft (log.go). */
const NO_OP = 1

type Pair = Pick<BoltEntry, 'key' | 'value'>

/**
 * Replaces the log file of a stopped replica with a small one. It keeps the term, the vote, and the entries from an index on.
 * A crash leaves the old file or the new one.
 * @throws Error when the file cannot be read or written, or too many entries would stay
 */
export const rewriteRaftLog = async (directory: string, fromIndex: number): Promise<void> => {
  await replaceDurably(raftLogFile(directory), boltFileOf(await readBuckets(directory, fromIndex, ENTRIES_MAX)))
}

/**
 * Replaces one entry in the log of a stopped replica. A crash leaves the old file or the new one.
 * @throws Error when the file cannot be read or written, or the log is too large
 */
export const replaceLogEntry = async (directory: string, entry: Pair): Promise<void> => {
  const { bytes } = await raftLogSize(directory)
  if (bytes > WHOLE_LOG_MAX.bytes) throw new Error(`its Raft log has ${bytes} bytes, more than ${WHOLE_LOG_MAX.bytes}`)
  const buckets = await readBuckets(directory, 0, WHOLE_LOG_MAX.entries)
  const log = (buckets.get(LOG_BUCKET) ?? []).map((pair) => (pair.key.equals(entry.key) ? entry : pair))
  await replaceDurably(raftLogFile(directory), boltFileOf(buckets.set(LOG_BUCKET, log)))
}

/**
 * Sets the term of a stopped replica. A crash leaves the old file or the new one.
 * @throws Error when the file cannot be read or written, or the log is too long
 */
export const writeCurrentTerm = async (directory: string, term: number): Promise<void> => {
  const buckets = await readBuckets(directory, 0, WHOLE_LOG_MAX.entries)
  await replaceDurably(raftLogFile(directory), boltFileOf(withTerm(buckets, term)))
}

/** Gives a replica a log with one entry that does nothing, in the replica's current term. */
export const writeFirstLog = (directory: string, { index, term }: Record<'index' | 'term', number>): Promise<void> => {
  const buckets = new Map([
    [CURRENT_TERM.bucket, [{ key: CURRENT_TERM.key, value: keyOf(term) }]],
    [LOG_BUCKET, [{ key: keyOf(index), value: pack({ Index: index, Term: term, Type: NO_OP }) }]],
  ])
  return replaceDurably(raftLogFile(directory), boltFileOf(buckets))
}

/**
 * Replaces all entries of a stopped replica with one that does nothing, and stands for the last entry of its snapshot. A leader with
 * such a log can only send that snapshot to a follower that lacks it. The vote stays, and the term does not fall.
 * A crash leaves the old file or the new one.
 */
export const writeStandInLog = async (
  directory: string,
  { index, term }: Record<'index' | 'term', number>,
): Promise<void> => {
  const buckets = await readBuckets(directory, Number.MAX_SAFE_INTEGER, ENTRIES_MAX)
  const entry = { key: keyOf(index), value: pack({ Data: STAND_IN, Index: index, Term: term, Type: NO_OP }) }
  const higher = Math.max(term, await currentTerm(directory))
  await replaceDurably(raftLogFile(directory), boltFileOf(withTerm(buckets, higher).set(LOG_BUCKET, [entry])))
}

type Buckets = Map<string, readonly Pair[]>

const withTerm = (buckets: Buckets, term: number): Buckets => {
  const { bucket, key } = CURRENT_TERM
  const others = (buckets.get(bucket) ?? []).filter((pair) => !pair.key.equals(key))
  return buckets.set(
    bucket,
    [{ key, value: keyOf(term) }, ...others].sort((a, b) => a.key.compare(b.key)),
  )
}

const readBuckets = (directory: string, fromIndex: number, entriesMax: number): Promise<Buckets> =>
  BoltFile.read(raftLogFile(directory), async (file) => {
    const kept = new Map<string, readonly Pair[]>()
    for (const [name, root] of await file.buckets()) {
      const pairs: Pair[] = []
      for await (const pair of file.entries(root, name === LOG_BUCKET ? keyOf(fromIndex) : undefined))
        if (pairs.push(pair) > entriesMax) throw new Error(`more than ${entriesMax} entries follow ${fromIndex}`)
      kept.set(name, pairs)
    }
    return kept
  })

const boltFileOf = (buckets: ReadonlyMap<string, readonly Pair[]>): Buffer => {
  const leaves: Buffer[] = []
  let next = FIRST_LEAF
  const add = (pairs: readonly Pair[], holdsBuckets: boolean): number => {
    const id = next
    const leaf = leafOf(id, pairs, holdsBuckets)
    leaves.push(leaf)
    next += leaf.length / PAGE_BYTES
    return id
  }
  const named = [...buckets].map(([name, pairs]): Pair => {
    const value = Buffer.alloc(BOLT.bucket)
    value.writeBigUInt64LE(BigInt(add(pairs, false)))
    return { key: Buffer.from(name, 'latin1'), value }
  })
  const root = add(named, true)
  return Buffer.concat([metaOf(0, root, next), metaOf(1, root, next), pageOf(2, BOLT.freelist), ...leaves])
}

/** A page with its head. Content that does not fit continues in the next pages. */
const pageOf = (id: number, kind: number, bytes = PAGE_BYTES): Buffer => {
  const length = Math.ceil(bytes / PAGE_BYTES)
  const page = Buffer.alloc(length * PAGE_BYTES)
  page.writeBigUInt64LE(BigInt(id), 0)
  page.writeUInt16LE(kind, 8)
  page.writeUInt32LE(length - 1, 12)
  return page
}

const leafOf = (id: number, pairs: readonly Pair[], holdsBuckets: boolean): Buffer => {
  let end = BOLT.head + pairs.length * BOLT.entry
  const bytes = pairs.reduce((sum, { key, value }) => sum + key.length + value.length, end)
  const page = pageOf(id, BOLT.leaf, bytes)
  page.writeUInt16LE(pairs.length, 10)
  for (const [index, { key, value }] of pairs.entries()) {
    const at = BOLT.head + index * BOLT.entry
    for (const [field, number] of [holdsBuckets ? 1 : 0, end - at, key.length, value.length].entries())
      page.writeUInt32LE(number, at + 4 * field)
    end += key.copy(page, end)
    end += value.copy(page, end)
  }
  return page
}

/** The id of a meta page is also the number of its transaction. */
const metaOf = (id: number, root: number, pages: number): Buffer => {
  const page = pageOf(id, BOLT.meta)
  const version = 2
  for (const [field, number] of [BOLT.magic, version, PAGE_BYTES].entries())
    page.writeUInt32LE(number, BOLT.head + 4 * field)
  // The root and its sequence number, the free list, the number of pages, the transaction.
  for (const [field, number] of [root, 0, 2, pages, id].entries()) page.writeBigUInt64LE(BigInt(number), 32 + 8 * field)
  page.writeBigUInt64LE(fnv1a(page.subarray(BOLT.head, 72)), 72)
  return page
}

/** The checksum of a meta page: FNV-1a with 64 bits. */
const fnv1a = (bytes: Uint8Array): bigint =>
  bytes.reduce((hash, byte) => BigInt.asUintN(64, (hash ^ BigInt(byte)) * 0x100000001b3n), 0xcbf29ce484222325n)
