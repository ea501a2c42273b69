import { basename, dirname, join } from 'node:path'
import { checksumOfPages, fetchFiles, readPageSums, sumPages, transferFailure } from '@dbcluster/base'
import type { LogPosition } from '../history/state-at.js'
import { checksumOf } from '../integrity/checksum.js'
import { checksumsOfTwins, twinsOf } from '../integrity/twins.js'
import type { Damage } from '../integrity/verified.js'
import { readWalUpTo } from '../internals/delta-wal.js'
import { removeIfPresent, replicaFiles } from '../internals/replica-files.js'
import { isSnapshotHalfDone, storedSnapshot } from '../internals/snapshot-store.js'
import { votersOnDisk } from '../internals/voters-on-disk.js'
import { readMember } from '../process/raft-state.js'
import type { FileOffer, SleeperState } from '../sleeper/deltas.js'
import { FileOffers } from '../sleeper/file-offers.js'
import { sumsAfter } from '../sleeper/fold.js'
import { isSameSleep, type OpenSleeper } from '../sleeper/open-sleeper.js'
import { isOfFold, LOST_DELTAS } from '../sleeper/settle.js'
import type { WrittenFiles } from '../sleeper/written-files.js'
import { recoveryOnDisk } from './start/lineage.js'

/** Brings the rows of a database to a sleeper that lacks deltas. Nothing else travels, so each replica keeps its identity and its vote. */
export class NewerFiles {
  readonly offers: FileOffers
  readonly #dataDir: string
  readonly #files: WrittenFiles

  constructor(dataDir: string, files: WrittenFiles) {
    this.#dataDir = dataDir
    this.#files = files
    this.offers = new FileOffers(join(dataDir, 'transfers'))
  }

  /** Verifies a sleeper, and offers it with its deltas. It needs no fold and no room. The caller has its turn. */
  async offerAsleep(sleeper: OpenSleeper, to: SleeperState): Promise<FileOffer | Damage | undefined> {
    const { name, directory, position, last } = sleeper
    const { fileChecksum, lastTerm: term, lastIndex: index } = position
    if (!isSameSleep(position, to) || index <= to.lastIndex || fileChecksum === undefined) return undefined
    const settled = await this.#files.settle(name)
    const { damage } = settled === undefined ? { damage: LOST_DELTAS } : await this.#files.verify(name, settled)
    if (damage !== undefined) return damage
    const { database: path, wal } = replicaFiles(directory)
    if (last === undefined) return { term, index, checksum: fileChecksum, ...(await this.offers.add({ path })) }
    const [frames, sums] = [
      readWalUpTo(directory, last.wal),
      readPageSums(path, fileChecksum) ?? (await sumPages(path)),
    ]
    if (frames === undefined || sums === undefined || checksumOfPages(sums) !== fileChecksum) return LOST_DELTAS
    const checksum = checksumOfPages(sumsAfter(wal, frames, sums))
    return { term, index, checksum, ...(await this.offers.add({ path, wal: { path: wal, index: frames } })) }
  }

  /** The last delta of the snapshot, if a fold has made that. */
  async foldedAt(name: string): Promise<(LogPosition & { readonly id: string }) | undefined> {
    const snapshot = await storedSnapshot(join(this.#dataDir, name))
    return snapshot && isOfFold(snapshot.id, snapshot) ? snapshot : undefined
  }

  /**
   * Offers the snapshot with which a replica has started. That replica may wait for the vote of the receiver, which waits for this file.
   * The snapshot may be of a later sleep. It is committed and has the same voters, so Raft could send it too. The caller has the turn.
   */
  async offerStarted(name: string, to: SleeperState): Promise<FileOffer | undefined> {
    const [directory, snapshot] = [join(this.#dataDir, name), await this.foldedAt(name)]
    if (snapshot === undefined || snapshot.index <= to.lastIndex) return undefined
    const { id, term, index } = snapshot
    const voters = (await votersOnDisk(directory, index))?.map((voter) => voter.id).sort() ?? []
    const [{ clusterId = '' } = {}, recovery] = [await readMember(directory), await recoveryOnDisk(directory)]
    if (!isSameSleep({ clusterId, recovery, voters, run: to.run }, to)) return undefined
    const twins = twinsOf(directory, id)
    const { database, snapshot: checksum } = await checksumsOfTwins(twins, undefined)
    const isSteady = (await storedSnapshot(directory))?.id === id && !(await isSnapshotHalfDone(directory))
    if (checksum === undefined || checksum !== database || !isSteady) throw transferFailure('its source is starting')
    return { term, index, checksum, ...(await this.offers.add({ path: twins.database })) }
  }

  /** Fetches and verifies an offered file, for the time of `use`. @throws DbClusterError `CONFLICT`; the system's error */
  async withFetched<T>(
    { bytes, checksum, first }: FileOffer,
    fetchPiece: (offset: number) => Promise<Uint8Array>,
    use: (path: string) => Promise<T>,
  ): Promise<T> {
    const path = await this.offers.newPath()
    try {
      const series = { directory: dirname(path), files: [{ name: basename(path), bytes }] }
      await fetchFiles(series, async (offset) => (offset === 0 ? first : fetchPiece(offset)))
      if ((await checksumOf(path, { isSqlite: true })) !== checksum)
        throw transferFailure('the file does not match the checksum of its source')
      return await use(path)
    } finally {
      await removeIfPresent(path)
    }
  }
}
