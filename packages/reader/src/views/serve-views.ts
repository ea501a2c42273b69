import { LruMap, type Watched } from '@dbcluster/base'
import { OVERRUN_EXIT_CODE, systemHasMemory } from '../process/pool-process.js'
import { SleepingFiles } from '../sleeping-files.js'
import { loadModule } from '../wasm/instance.js'
import { KeptConnections } from './commands/kept-connections.js'
import { ViewConnection } from './engine/view-connection.js'
import { ViewEngine } from './engine/view-engine.js'
import { MarkedPages, type SumsOf } from './marked-pages.js'
import type { Failed, ViewMethods, ViewResponse } from './messages.js'
import { ViewFailure } from './view-failure.js'

/** Views that stay open between their jobs. Those with writes cost more to build again, so the others cannot evict them. */
const OPEN_MAX = { reading: 16, writing: 64 } as const
/** A process retires when SQLite's memory has grown to this. */
const HEAP_MAX_BYTES = 256 * 1024 * 1024

/** The methods of a process that holds private views. */
export const serveViews = (watched: Watched): ViewMethods => {
  const engine = new ViewEngine(loadModule('views'))
  const { sqlite } = engine
  const onEvict = (view: ViewConnection): void => view.close()
  const reading = new LruMap(OPEN_MAX.reading, { onEvict })
  const writing = new LruMap(OPEN_MAX.writing, { onEvict })
  const sleeping = new SleepingFiles()
  const sumsOf: SumsOf = (file) => sleeping.sumsOf(file, true)
  const commands = new KeptConnections(engine, sumsOf)

  const take = (id: string): ViewConnection | undefined => {
    const view = reading.peek(id) ?? writing.peek(id)
    reading.delete(id)
    writing.delete(id)
    return view
  }

  const guarded = <T>(work: () => T, close: () => void): (T | Failed) & { readonly hasGrown: boolean } => {
    const respond = (): T | Failed => {
      try {
        return work()
      } catch (error) {
        // Any other error has left SQLite in the middle of a call.
        if (!(error instanceof ViewFailure)) return process.exit(isOfSystem(error) ? 1 : OVERRUN_EXIT_CODE)
        if (error.reason === 'memory' && !systemHasMemory()) return process.exit(1)
        close()
        return { type: 'failure', reason: error.reason, message: error.message, step: error.step }
      } finally {
        if (sqlite.hasOverflowed) process.exit(OVERRUN_EXIT_CODE)
      }
    }
    return { ...watched(respond), hasGrown: sqlite.heap.length > HEAP_MAX_BYTES }
  }

  const run: ViewMethods['run'] = ({ id, job, build }) => {
    let marked: MarkedPages | undefined
    let view = take(id)
    const work = (): ViewResponse => {
      if (build !== undefined) {
        marked = new MarkedPages(build.source, sumsOf, build.mark)
        view = new ViewConnection(engine, marked, build.source)
      }
      if (view === undefined) return { type: 'unknown' }
      const result = view.run(job, build?.history)
      const open = view.hasWrites ? writing : reading
      open.set(id, view)
      return { type: 'result', result, mark: view.marked.mark, buildMs: view.buildMs }
    }
    return guarded(work, () => {
      view?.close()
      marked?.pages.close()
    })
  }

  return {
    run,
    execute: (job) =>
      guarded(
        () => ({ type: 'result', result: commands.run(job) }) as const,
        () => commands.close(job.file.path),
      ),
    close: (id) => {
      take(id)?.close()
      commands.close(id)
    },
  }
}

/** Whether a system call has failed. */
const isOfSystem = (error: unknown): boolean => (error as NodeJS.ErrnoException | undefined)?.syscall !== undefined
