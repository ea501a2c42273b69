import { randomBytes } from 'node:crypto'
import { constants, readFileSync } from 'node:fs'
import { open } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { crc32 } from 'node:zlib'
import { syncLocalPath } from '@dbcluster/base'
import { absent } from '../internals/absent.js'
import type { WalEnd } from '../internals/delta-wal.js'
import { makePrivateDirectory, namesIn, removeIfPresent, writeJsonFile } from '../internals/replica-files.js'
import type { StoredState } from './deltas.js'
import { readWitness, writeWitness } from './witness.js'

/** No database's folder can have this name. */
const FOLDER = 'sleepers'
/** It lies beside the folder, so that it shows the loss of the whole folder. */
const WITNESS = 'sleepers.synced'
const HEAD = 'head.json'
const JOURNAL = 'positions.'
/** The journal is written again when it has twice as many lines as positions, and so many more. */
const SPARE_LINES = 1_000

/** What a node knows of a sleeping replica beyond its stop record. */
export interface StoredPosition {
  readonly recovery: number
  readonly run: number
  readonly last: LastDelta
}

/** The last delta that a replica has taken. */
export interface LastDelta {
  readonly raftId: string
  readonly term: number
  readonly index: number
  /** Absent if the disk has refused to sync the WAL, and perhaps after a fold. */
  readonly wal?: WalEnd | undefined
}

/** Positions by cluster id. Undefined removes one. */
type PositionChanges = ReadonlyMap<string, StoredPosition | undefined>

/** The head says how much of which journal counts. So a torn write differs from damage. */
interface Head extends StoredState {
  /** Eight hexadecimal digits. Each new store has others. */
  readonly id: string
  /** Counts the commits. */
  readonly count: number
  readonly generation: number
  readonly bytes: number
  readonly checksum: number
}

type Witness = Pick<Head, 'id' | 'count' | 'state'>

/** The positions of a node's written sleepers, and the state of their caller. A commit takes three syncs, however much it changes. */
export class PositionStore {
  readonly #folder: string
  readonly #positions = new Map<string, StoredPosition>()
  #head: Head | undefined
  readonly #witness: string
  /** What counts until there is a head. */
  #withoutHead: StoredState = { state: undefined, isLost: false }
  #lines = 0
  #generation = 0
  /** After a failure or a kill, either of two heads may be on the disk. So neither journal may change. */
  #needsNewJournal = true

  /** Reads the store. A damaged one counts as empty, and gets another id. @throws Error if this process lacks descriptors or memory */
  constructor(dataDir: string) {
    this.#folder = join(dataDir, FOLDER)
    this.#witness = join(dataDir, WITNESS)
    const seen = readWitness<Witness>(this.#witness)
    const lost = { state: seen?.state, isLost: true }
    try {
      // The first head has no journal, so a draft of that head is all that an interrupted beginning leaves.
      if (seen === undefined && !namesIn(this.#folder).some((name) => name === HEAD || name.startsWith(JOURNAL))) return
      const head = this.#read()
      const isOlder = seen !== undefined && (seen.id !== head.id || seen.count > head.count)
      this.#head = isOlder ? { ...head, ...lost } : head
    } catch (error) {
      absent(error)
      this.#withoutHead = lost
    }
  }

  /** Undefined until the first commit. */
  get id(): string | undefined {
    return this.#head?.id
  }

  get stored(): StoredState {
    const { state, isLost } = this.#head ?? this.#withoutHead
    return { state, isLost }
  }

  get(clusterId: string): StoredPosition | undefined {
    return this.#positions.get(clusterId)
  }

  /** Stores changes and a state atomically. One commit may run at a time. */
  async commit(changes: PositionChanges, state?: unknown): Promise<void> {
    const before = this.#head ?? (await this.#begin())
    if (changes.size === 0 && state === undefined) return
    const isNew = this.#needsNewJournal || this.#lines > 2 * this.#positions.size + SPARE_LINES
    const lines = isNew ? [...new Map([...this.#positions, ...changes])].filter(([, one]) => one) : [...changes]
    const from = isNew ? { generation: ++this.#generation, bytes: 0, checksum: 0 } : before
    const text = Buffer.from(lines.map((line) => `${JSON.stringify(line)}\n`).join(''))
    this.#needsNewJournal = true
    if (text.length > 0) await this.#writeJournal(from, text)
    const end = {
      bytes: from.bytes + text.length,
      checksum: text.length === 0 ? from.checksum : crc32(text, from.checksum),
    }
    const own = state === undefined ? {} : { state, isLost: false }
    await this.#writeHead({ ...before, ...from, ...end, ...own, count: before.count + 1 })
    this.#needsNewJournal = false
    this.#lines = (isNew ? 0 : this.#lines) + lines.length
    for (const [clusterId, position] of changes) this.#set(clusterId, position)
    if (isNew) await this.#removeOldJournals()
  }

  #read(): Head {
    const { seal, ...head } = JSON.parse(readFileSync(join(this.#folder, HEAD), 'utf8')) as Head & { seal: number }
    if (seal !== sealOf(head)) throw new Error('the head does not match its checksum')
    const text = head.bytes === 0 ? Buffer.alloc(0) : readFileSync(this.#journal(head)).subarray(0, head.bytes)
    if (text.length !== head.bytes || crc32(text) !== head.checksum) throw new Error('the journal is damaged')
    const lines = text.toString().split('\n').slice(0, -1)
    for (const line of lines) this.#set(...(JSON.parse(line) as [string, StoredPosition | null]))
    this.#generation = head.generation
    return head
  }

  #set(clusterId: string, position: StoredPosition | null | undefined): void {
    if (position) this.#positions.set(clusterId, position)
    else this.#positions.delete(clusterId)
  }

  async #begin(): Promise<Head> {
    await makePrivateDirectory(this.#folder)
    await syncLocalPath(dirname(this.#folder))
    return this.#writeHead({
      id: randomBytes(4).toString('hex'),
      count: 0,
      generation: 0,
      bytes: 0,
      checksum: 0,
      ...this.stored,
    })
  }

  async #writeJournal(from: Pick<Head, 'generation' | 'bytes'>, text: Buffer): Promise<void> {
    const file = await open(this.#journal(from), constants.O_WRONLY | constants.O_CREAT, 0o600)
    try {
      for (let done = 0; done < text.length; )
        done += (await file.write(text, done, text.length - done, from.bytes + done)).bytesWritten
      await file.sync()
    } finally {
      await file.close()
    }
    if (from.bytes === 0) await syncLocalPath(this.#folder)
  }

  async #writeHead(head: Head): Promise<Head> {
    await writeJsonFile(join(this.#folder, HEAD), { ...head, seal: sealOf(head) })
    this.#head = head
    writeWitness(this.#witness, { id: head.id, count: head.count, state: head.state } satisfies Witness)
    return head
  }

  async #removeOldJournals(): Promise<void> {
    const present = `${JOURNAL}${this.#generation}`
    for (const name of namesIn(this.#folder))
      if (name.startsWith(JOURNAL) && name !== present) await removeIfPresent(join(this.#folder, name))
  }

  #journal({ generation }: Pick<Head, 'generation'>): string {
    return join(this.#folder, `${JOURNAL}${generation}`)
  }
}

const sealOf = (head: Head): number => crc32(JSON.stringify(head))
