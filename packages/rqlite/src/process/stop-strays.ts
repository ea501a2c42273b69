import type { Logger } from '@dbcluster/protocol'
import type { ReplicaFiles } from '../internals/replica-files.js'
import type { ProcessHost, RunningProcess } from './process-host.js'
import { readProcessRecord } from './process-record.js'

/** Time that a stray gets to end by SIGTERM before SIGKILL. */
const STRAY_GRACE_MS = 3_000

/** Ends every rqlited that runs on a replica's directory; resolves when they are gone. */
export const stopStrays = async (
  files: Pick<ReplicaFiles, 'data'>,
  { host, logger }: { readonly host: ProcessHost; readonly logger: Logger },
): Promise<void> => {
  for (const stray of await host.findByLastArgument(files.data, 'rqlited')) {
    logger.warn('Stopping an rqlited that an earlier run of this node left behind', {
      pid: stray.pid,
      directory: files.data,
    })
    await stopStray(stray)
  }
}

/** Ends the rqlited that `process.json` names, if it still runs. This needs no search of all processes. */
export const stopRecorded = async (files: ReplicaFiles, host: ProcessHost): Promise<void> => {
  const known = (await readProcessRecord(files))?.process
  const stray = known ? await host.find(known, files.data) : undefined
  if (stray !== undefined) await stopStray(stray)
}

const stopStray = async (stray: RunningProcess): Promise<void> => {
  stray.signal('SIGTERM')
  const timer = setTimeout(() => stray.signal('SIGKILL'), STRAY_GRACE_MS)
  await stray.exited
  clearTimeout(timer)
}
