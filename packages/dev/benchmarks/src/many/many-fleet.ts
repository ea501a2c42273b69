import { DATABASE } from '../throughput/clusters.js'
import { Fleet } from './fleet.js'
import type { ManyConfig } from './options.js'

/** Matches the first `--migrations` databases, and no others. */
export const MIGRATED = `${DATABASE}*`

/** The fleet that all parts of `many` share. */
export class ManyFleet extends Fleet {
  readonly config: ManyConfig

  constructor(config: ManyConfig) {
    super({ awakeMax: Math.max(config.awake, ...config.beside), cluster: {}, profile: config.profile })
    this.config = config
  }

  override names(count: number): readonly string[] {
    return super.names(count).map((name, at) => (at < this.config.migrations ? name : `other${at}`))
  }
}
