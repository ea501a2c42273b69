import type { Duplex } from 'node:stream'
import { Channel, type NoMethods, startWatchdog, streamPort } from '@dbcluster/base'
import { OpenFiles } from './process/open-files.js'
import type { PoolMethods, ProcessKind } from './process/pool-process.js'
import { serveReads } from './process/serve-reads.js'
import { serveViews } from './views/serve-views.js'

/** A process exits when its memory has grown by more than this. The largest allowed result of a read needs about 100 MiB. */
const GROWTH_MAX_BYTES: Readonly<Record<ProcessKind, number>> = { reads: 200 * 1024 ** 2, views: 512 * 1024 ** 2 }

/** The main function of a reader's processes. Each runs the jobs of its parent in order: reads, or those of private views. */
export const serveReader = (stream: Duplex): void => {
  const kind: ProcessKind = process.argv.includes('views') ? 'views' : 'reads'
  void startWatchdog(GROWTH_MAX_BYTES[kind]).then(async (watched) => {
    const files = new OpenFiles()
    const methods = kind === 'views' ? serveViews(watched) : serveReads(watched, files)
    await new Channel<NoMethods, PoolMethods>(streamPort(stream), methods).closed
    files.closeAll()
  })
}
