import { type FileSeries, fetchFiles, readPiece, totalBytes } from '@dbcluster/base'
import {
  createChecker,
  decodeMessage,
  encodeMessage,
  PAGE_LOG_PROTOCOL,
  type PageLogOffer,
  PageLogRequestSchema,
} from '@dbcluster/protocol'
import { checkFreeSpace, holdersOf } from '@dbcluster/replica'
import PQueue from 'p-queue'
import { advance } from './claims.js'
import type { SyncComponents } from './components.js'
import { notSource } from './errors.js'
import type { PageLog } from './page-log.js'
import { candidatesOf } from './route-sync.js'
import { filesOf } from './saved-log.js'

/** The longest that a stop spends on handing logs over, and then on saving the others. */
const LIMIT_MS = 10_000
const LOGS_AT_ONCE = 4

/** Keeps the logs of pages through a clean stop of this node, so that no client must download its whole file. */
export class PageLogHandOver {
  readonly #node: SyncComponents
  readonly #requests = createChecker(PageLogRequestSchema)
  /** The files of the logs that other nodes may fetch now, by database. */
  readonly #offered = new Map<string, FileSeries>()

  constructor(node: SyncComponents) {
    this.#node = node
  }

  /** Gives each log to another node with a replica, if one takes it. Call it while this node still serves. */
  giveAll(): Promise<void> {
    return this.#saveAll((log, signal) => this.#give(log, signal))
  }

  /** Saves the remaining logs for the next process of this node. */
  keepAll(): Promise<void> {
    return this.#saveAll()
  }

  /** Handles a request on `PAGE_LOG_PROTOCOL`. Accept it from members only. @throws DbClusterError if it refuses an offer */
  async handle(from: string, payload: Uint8Array): Promise<Uint8Array> {
    const request = this.#requests.check(decodeMessage(payload))
    if ('files' in request) return this.#take(from, request).then(() => new Uint8Array())
    const offered = this.#offered.get(request.database)
    const file = offered?.files.find(({ name }) => name === request.file)
    if (offered === undefined || file === undefined) throw notSource()
    return readPiece({ directory: offered.directory, files: [file] }, request.offset)
  }

  async #saveAll(task?: (log: PageLog, signal: AbortSignal) => Promise<void>): Promise<void> {
    const { pageLogs, logger } = this.#node
    const names = pageLogs.close()
    if (names.length === 0) return
    const [queue, signal] = [new PQueue({ concurrency: LOGS_AT_ONCE }), AbortSignal.timeout(LIMIT_MS)]
    const save = (name: string): Promise<void> =>
      pageLogs.save(name, task && ((log) => task(log, signal))).catch((error: unknown) => {
        logger.warn('A log of pages could not be saved', { database: name, error: String(error) })
      })
    const isLate = new Promise((resolve) => signal.addEventListener('abort', resolve))
    await Promise.race([queue.addAll(names.map((name) => () => save(name))), isLate])
    queue.clear()
  }

  async #give({ database, directory }: PageLog, signal: AbortSignal): Promise<void> {
    const { coordinator, network, pageLogs, logger } = this.#node
    const record = coordinator.database(database)
    const others = record === undefined ? [] : candidatesOf(this.#node, record).filter((one) => one !== network.peerId)
    const files = await filesOf(directory)
    const offer = encodeMessage({ database, files })
    this.#offered.set(database, { directory, files })
    for (const peerId of others) {
      try {
        await network.request(peerId, PAGE_LOG_PROTOCOL, offer, { signal, timeoutMs: LIMIT_MS })
        pageLogs.drop(database)
        break
      } catch (error) {
        logger.debug('A node has not taken a log of pages', { database, peer_id: peerId, error: String(error) })
      }
    }
    this.#offered.delete(database)
  }

  async #take(from: string, { database, files }: PageLogOffer): Promise<void> {
    const { coordinator, network, pageLogs } = this.#node
    const record = coordinator.database(database)
    const bytes = totalBytes(files)
    const isHolder = record !== undefined && holdersOf(record).includes(network.peerId)
    if (!isHolder || pageLogs.roomFor(database, bytes) < bytes) throw notSource()
    const fetch = async (directory: string): Promise<void> => {
      await checkFreeSpace(directory, bytes)
      for (const file of files)
        await fetchFiles({ directory, files: [file] }, (offset) => {
          const request = encodeMessage({ database, file: file.name, offset })
          return network.request(from, PAGE_LOG_PROTOCOL, request, { timeoutMs: LIMIT_MS })
        })
    }
    await pageLogs.receive(database, fetch, (log) => advance(this.#node, log))
  }
}
