import type { ProcessIdentity, Signal, SpawnCommand } from '../process-host.js'

/** A process that another spawner has started, as `ProcessHost.find` needs it. */
export interface Guarded extends ProcessIdentity {
  readonly lastArgument: string
}

/** The methods of a spawner. `id` is a number that the node chooses for each process. */
export interface SpawnerMethods {
  /** @throws when the system refuses */
  spawn(request: { readonly id: number; readonly command: SpawnCommand }): ProcessIdentity
  /** Responds when the process has exited. The spawner then forgets the id. */
  wait(id: number): { readonly code?: number | undefined; readonly signal?: string | undefined }
  signal(request: { readonly id: number; readonly name: Signal }): void
  /** Treats the process like its own if the node dies. */
  guard(process: Guarded): void
  /** Ends that for the process with this pid. */
  forget(pid: number): void
}
