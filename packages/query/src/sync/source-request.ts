import { type DatabaseRecord, SYNC_FRAME_BYTES, SYNC_PAGE_BYTES, splitInternalName } from '@dbcluster/protocol'
import {
  checkHeld,
  fileInUse,
  lineageKeyOf,
  mayCopy,
  type RequestContext,
  sizeOf,
  versionOfFile,
} from '@dbcluster/replica'
import { type Capture, capture } from './capture.js'
import { advance, confirm } from './claims.js'
import type { SyncComponents, SyncOperation, SyncResult } from './components.js'
import { explain, exportGone, foreignFile, notSource, switchedOff } from './errors.js'
import { type FreshFile, freshFile } from './fresh-file.js'
import type { PageLog, Part } from './page-log.js'

const NO_BYTES = new Uint8Array()

/** Answers a request from this node's log of pages, which it begins if need be. SPEC.md has the rules. */
export const answerAtSource = async (
  node: SyncComponents,
  context: RequestContext,
  { record, operation }: { readonly record: DatabaseRecord; readonly operation: SyncOperation },
): Promise<SyncResult> => {
  const { pageLogs, network, logger } = node
  const { name } = record
  if (node.sync.maxBytes === 0) throw switchedOff()
  const fresh = operation.source === undefined ? await freshFile(node, context, record) : undefined
  const answering = pageLogs.use(name, async (log) => {
    context.deadline.check()
    if (log.lineage !== lineageKeyOf(record)) throw notSource()
    const request = new SourceRequest(node, name, log)
    try {
      const part = await (fresh === undefined ? request.continue(operation) : request.begin(operation, fresh))
      return { generation: log.generation, source: network.peerId, ...part }
    } catch (thrown) {
      const { error, endsLog } = explain(thrown)
      if (endsLog) pageLogs.drop(name)
      if (endsLog && log.generation > 0)
        logger.warn('A log of pages was given up', { database: name, error: error.message })
      // A new log has only the base, which may fit.
      throw error.code === 'QUOTA_EXCEEDED' && log.generation > 0 ? notSource() : error
    }
  })
  return context.deadline.wait(answering)
}

/** One request, while it has the log for itself. */
class SourceRequest {
  readonly #node: SyncComponents
  readonly #name: string
  readonly #log: PageLog

  constructor(node: SyncComponents, name: string, log: PageLog) {
    this.#node = node
    this.#name = name
    this.#log = log
  }

  /** Brings the log up to date, and gives the first part of the response. */
  async begin(operation: SyncOperation, fresh: FreshFile): Promise<Part & Partial<SyncResult>> {
    const { step, generation, from } = operation
    const log = this.#log
    if (log.isSealed) await advance(this.#node, log)
    if (log.version === undefined || step === 'info') await this.#refresh(fresh)
    // A new client must begin with the present state. Each opening asks for `info`, so that generation begins only with its export.
    const offered = log.hasChanges ? log.generation + 2 : log.generation
    const isTaken = step === 'export' && generation === offered && log.hasChanges
    // A client that has just entered the newest generation must be able to finish there.
    const hasEnded = log.isDue && generation === log.generation && from > 0
    if (log.generation === 0 || isTaken || hasEnded) await advance(this.#node, log)
    await this.#trim()
    if (step === 'info') return { generation: Math.max(offered, log.generation), end: 0, bytes: NO_BYTES }
    if (step === 'export') return (await this.#read(operation)) ?? Promise.reject(exportGone(generation))

    // A newer source may have sent the client here, with a file that these frames do not fit (S4).
    if (generation > log.generation || (from === 0 && log.has(generation))) await confirm(this.#node, log)
    const first = this.#node.coordinator.database(this.#name)?.sync?.first ?? log.generation
    if (generation < first || generation > log.generation) throw foreignFile(generation)
    // The sender answers for an end mark itself, once it has heard of this generation.
    if (from % 2 === 1) throw notSource()
    if (generation === log.generation) await this.#refresh(fresh)
    const part = (await this.#read(operation)) ?? { end: from, bytes: NO_BYTES }
    if (part.end < from) throw foreignFile(generation)
    return part
  }

  /** Gives a later part of a response. */
  async continue(operation: SyncOperation): Promise<Part> {
    return (await this.#read(operation)) ?? Promise.reject(notSource())
  }

  async #read({ step, generation, from }: SyncOperation): Promise<Part | undefined> {
    const [log, { sync }] = [this.#log, this.#node]
    const part = await (step === 'export' ? log.export(generation, from) : log.frames(generation, from))
    const { length = 0 } = part?.bytes ?? {}
    if (step === 'export') sync.count('export', length / SYNC_PAGE_BYTES)
    else sync.count(log.has(generation) ? 'changes' : 'bridge', length / SYNC_FRAME_BYTES)
    return part
  }

  /** Appends what has changed in the file, as one transaction. */
  async #refresh(fresh: FreshFile): Promise<void> {
    const { replicas, sync } = this.#node
    const result = await this.#capture(fresh)
    if (fresh.needsProof) await replicas.readFile(this.#name, async () => undefined)
    checkHeld(fresh)
    if (result === undefined) return
    if (result.captured.isComparison) sync.count('comparison', 1)
    this.#log.onCaptured(result.captured, { run: fresh.file.run, version: result.version })
  }

  /** @returns undefined if nothing was written since the last capture */
  async #capture(fresh: FreshFile): Promise<Capture | undefined> {
    const { reader, pageLogs, transfersDirectory: spillDirectory } = this.#node
    const [{ path, run }, name] = [fresh.file, this.#name]
    checkHeld(fresh)
    if (versionOfFile(reader, { ...fresh.file }) === this.#log.version) return undefined
    await reader.views.pendingCheckpoint(path)
    const job = await this.#log.nextCapture(run, pageLogs.roomFor(name, await sizeOf(path)))
    // Without a trail through the write-ahead log, the capture reads the whole file.
    if (job.last.trail === undefined && !(await mayCopy(this.#node, name))) throw fileInUse('it is not verified')
    checkHeld(fresh)
    const view = reader.views.open({
      path,
      file: fresh.file,
      foreignKeys: false,
      spillDirectory,
      tenant: splitInternalName(name).app,
    })
    return capture(view, job).finally(() => view.close())
  }

  /** After any error, the base may be half changed. */
  #trim(): Promise<void> {
    return this.#log.trim().catch((error: unknown) => {
      this.#node.pageLogs.drop(this.#name)
      throw error
    })
  }
}
