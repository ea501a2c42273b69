import type { DeltaKey } from '@dbcluster/shared-log'
import type { OpenLog } from './open-log.js'
import type { SleeperHost } from './sleeper-host.js'

/** Looks after replicas that lack deltas (S7). It cannot fetch newer files yet, so such a replica waits for the next wake. */
export class Mending {
  readonly #sleepers: SleeperHost

  constructor(components: { readonly sleepers: SleeperHost }) {
    this.#sleepers = components.sleepers
  }

  /** Finds out where these replicas stand. One that has run since may have its deltas already. */
  async mend(replicas: readonly DeltaKey[]): Promise<void> {
    await Promise.allSettled(replicas.map(({ name }) => this.#sleepers.loadAnyState(name)))
  }

  /** @returns whether all sleepers of the log are as new as those of a majority */
  async catchUp(_log: OpenLog, _isFinal: boolean): Promise<boolean> {
    return false
  }
}
