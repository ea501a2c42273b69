import { randomUUID } from 'node:crypto'
import { closeSync, mkdirSync, openSync, readSync, statfsSync, unlinkSync, writeSync } from 'node:fs'
import { join } from 'node:path'
import type { SqliteFile } from '../wasm/file-system.js'
import { ViewFailure } from './view-failure.js'

/** Changed blocks beyond this go to the disk. */
const MEMORY_MAX_BYTES = 1024 * 1024
/** Stays free: a node stops its replicas when its disk is full. */
const RESERVE_BYTES = 64 * 1024 * 1024

/** Settings of a {@link PrivateFile}. */
export interface PrivateFileInit {
  readonly blockBytes: number
  readonly spillDirectory: string
  readonly maxBytes: number
  /** The content that the file begins with. Blocks count from 0. @default none */
  readonly base?: { readonly bytes: number; readonly read: (block: number, target: Uint8Array) => void }
}

/** A file that only one view sees. It stores the blocks that were written, and never changes its base. */
export class PrivateFile implements SqliteFile {
  readonly #init: PrivateFileInit
  readonly #inMemory = new Map<number, Uint8Array>()
  readonly #spilled = new Set<number>()
  #spill: number | undefined
  #bytes: number

  constructor(init: PrivateFileInit) {
    this.#init = init
    this.#bytes = init.base?.bytes ?? 0
  }

  get bytes(): number {
    return this.#bytes
  }

  /** The blocks that may differ from the base. */
  writtenBlocks(): readonly number[] {
    return [...this.#inMemory.keys(), ...this.#spilled]
  }

  /** Fills `target`, with zeros beyond the end. @returns whether the file had all bytes */
  read(target: Uint8Array, at: number): boolean {
    const length = Math.max(0, Math.min(target.length, this.#bytes - at))
    this.#eachBlock(target.fill(0, length).subarray(0, length), at, (block, piece, from) => {
      const known = this.#inMemory.get(block)
      if (known === undefined && piece.length === this.#init.blockBytes) this.#load(block, piece)
      else piece.set((known ?? this.#load(block)).subarray(from, from + piece.length))
    })
    return length === target.length
  }

  /** @throws ViewFailure `size`, `disk` */
  write(source: Uint8Array, at: number): void {
    const { blockBytes, maxBytes } = this.#init
    if (at + source.length > maxBytes) throw new ViewFailure('size', `more than ${maxBytes} bytes`)
    this.#eachBlock(source, at, (block, piece, from) => {
      const content = this.#inMemory.get(block) ?? (piece.length === blockBytes ? this.#allocate() : this.#load(block))
      content.set(piece, from)
      this.#inMemory.set(block, content)
    })
    this.#bytes = Math.max(this.#bytes, at + source.length)
    if (this.#inMemory.size * blockBytes > MEMORY_MAX_BYTES) this.#spillAll()
  }

  /** SQLite writes bytes beyond the new end before it reads them again, so their blocks may stay. An empty file frees them. */
  truncate(bytes: number): void {
    this.#bytes = bytes
    if (bytes > 0) return
    this.#inMemory.clear()
    this.#spilled.clear()
    this.close()
  }

  close(): void {
    if (this.#spill !== undefined) closeSync(this.#spill)
    this.#spill = undefined
  }

  #eachBlock(bytes: Uint8Array, at: number, visit: (block: number, piece: Uint8Array, from: number) => void): void {
    const { blockBytes } = this.#init
    for (let done = 0; done < bytes.length; ) {
      const from = (at + done) % blockBytes
      visit(Math.floor((at + done) / blockBytes), bytes.subarray(done, done + blockBytes - from), from)
      done += blockBytes - from
    }
  }

  #allocate(): Uint8Array {
    return Buffer.allocUnsafe(this.#init.blockBytes)
  }

  #load(block: number, target = this.#allocate()): Uint8Array {
    const { base, blockBytes } = this.#init
    if (this.#spill !== undefined && this.#spilled.has(block))
      readSync(this.#spill, target, 0, blockBytes, block * blockBytes)
    else if (base !== undefined && block * blockBytes < base.bytes) base.read(block, target)
    else target.fill(0)
    return target
  }

  #spillAll(): void {
    const { spillDirectory, blockBytes } = this.#init
    try {
      this.#spill ??= openNameless(spillDirectory)
      const { bavail, bsize } = statfsSync(spillDirectory)
      if (bavail * bsize < RESERVE_BYTES) throw new Error(`only ${bavail * bsize} bytes are free`)
      for (const [block, content] of this.#inMemory) {
        if (writeSync(this.#spill, content, 0, blockBytes, block * blockBytes) < blockBytes) throw new Error('ENOSPC')
        this.#spilled.add(block)
      }
      this.#inMemory.clear()
    } catch (error) {
      const { code, message } = error as NodeJS.ErrnoException
      throw new ViewFailure('disk', code ?? message)
    }
  }
}

/** The system frees such a file when its process ends, even by a kill. */
const openNameless = (directory: string): number => {
  mkdirSync(directory, { recursive: true, mode: 0o700 })
  const path = join(directory, `view-${randomUUID()}`)
  const descriptor = openSync(path, 'wx+', 0o600)
  unlinkSync(path)
  return descriptor
}
