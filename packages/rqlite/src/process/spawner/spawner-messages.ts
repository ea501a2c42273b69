import type { ProcessIdentity, Signal, SpawnCommand } from '../process-host.js'

/** The methods of a spawner. `id` is a number that the node chooses for each process. */
export interface SpawnerMethods {
  /** @throws when the system refuses */
  spawn(request: { readonly id: number; readonly command: SpawnCommand }): ProcessIdentity
  /** Responds when the process has exited. The spawner then forgets the id. */
  wait(id: number): { readonly code?: number | undefined; readonly signal?: string | undefined }
  signal(request: { readonly id: number; readonly name: Signal }): void
}
