import { mkdir, readdir, readFile, rename, rm, stat, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { Copy } from '../../catalog/copy.js'
import { digestOf } from '../../catalog/digest.js'

/** The files of new databases wait for a failing store up to these limits. The history of a further database begins with a gap. */
const LIMITS = { count: 100_000, bytes: 1024 ** 3 } as const

/** What a first image needs beside its file. */
export type FirstImage = Pick<Copy, 'file' | 'about' | 'takenAtMs'>

/** A first image on the disk of this node. */
export interface WaitingImage extends FirstImage {
  readonly bytes: number
  readonly sha256: string
}

/** The first images that the store has refused. They outlast a restart: each is a file `ID.sqlite` with its facts in `ID.sqlite.json`. */
export class WaitingImages {
  readonly #directory: string
  /** By file, the oldest first. */
  readonly #images = new Map<string, WaitingImage>()
  #bytes = 0

  constructor(directory: string) {
    this.#directory = directory
  }

  /** Reads the directory, and deletes what a killed node has left half written. */
  async load(): Promise<void> {
    const files = (await readdir(this.#directory).catch(() => [])).map((name) => join(this.#directory, name))
    for (const file of files.filter((one) => one.endsWith('.sqlite'))) {
      const facts = await readFile(`${file}.json`, 'utf8')
        .then((text) => JSON.parse(text) as WaitingImage)
        .catch(() => undefined)
      if (facts !== undefined) this.#remember({ ...facts, file })
    }
    for (const file of files) if (!this.#images.has(file.replace(/\.json$/, ''))) await rm(file, { force: true })
  }

  all(): Iterable<WaitingImage> {
    return this.#images.values()
  }

  get size(): number {
    return this.#images.size
  }

  /** Moves a file here. @returns false if a limit is reached */
  async add({ file: from, about, takenAtMs }: FirstImage, id: string): Promise<boolean> {
    if (this.size >= LIMITS.count || this.#bytes + (await stat(from)).size > LIMITS.bytes) return false
    const image = { about, takenAtMs, ...(await digestOf(from)), file: join(this.#directory, `${id}.sqlite`) }
    await mkdir(this.#directory, { recursive: true, mode: 0o700 })
    await rename(from, image.file)
    await writeFile(`${image.file}.json`, JSON.stringify(image), { mode: 0o600 })
    this.#remember(image)
    return true
  }

  /** The files are not synced, so a power cut can damage one. */
  async isIntact({ file, sha256 }: WaitingImage): Promise<boolean> {
    return (await digestOf(file).catch(() => undefined))?.sha256 === sha256
  }

  async remove({ file, bytes }: WaitingImage): Promise<void> {
    if (this.#images.delete(file)) this.#bytes -= bytes
    for (const path of [`${file}.json`, file]) await rm(path, { force: true })
  }

  #remember(image: WaitingImage): void {
    this.#images.set(image.file, image)
    this.#bytes += image.bytes
  }
}
