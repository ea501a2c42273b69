import { createTestIssuer, type TestIssuer } from '@dbcluster/testkit'
import { DATABASE } from '../throughput/clusters.js'
import { Fleet } from './fleet.js'
import type { ManyConfig } from './options.js'

/** Matches the first `--migrations` databases, and no others. */
export const MIGRATED = `${DATABASE}*`
const TOKEN_SECONDS = 24 * 3_600

/** The fleet that all parts of `many` share. Its nodes accept a token for each database. */
export class ManyFleet extends Fleet {
  readonly config: ManyConfig
  readonly #issuer: TestIssuer

  constructor(config: ManyConfig) {
    const issuer = createTestIssuer()
    const jwt = [{ algorithm: 'RS256', key: issuer.publicKey, audience: 'dbcluster' }]
    super({
      awakeMax: Math.max(config.awake, ...config.beside),
      cluster: { jwt },
      profile: config.profile,
    })
    this.config = config
    this.#issuer = issuer
  }

  override names(count: number): readonly string[] {
    return super.names(count).map((name, at) => (at < this.config.migrations ? name : `other${at}`))
  }

  /** A token that opens only this database. */
  tokenFor(database: string): string {
    const exp = Math.floor(Date.now() / 1_000) + TOKEN_SECONDS
    return this.#issuer.token({ sub: database, scope: 'write', databases: [database], exp })
  }
}
