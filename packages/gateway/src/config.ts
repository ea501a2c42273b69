import { fileURLToPath } from 'node:url'
import { DbClusterError, LIMITS } from '@dbcluster/protocol'

/** Settings of a gateway. */
export interface GatewayInit {
  /** Largest request body, in bytes, up to 20 MiB. @default 8388608 */
  readonly bodyMaxBytes?: number
  /** Time limit of an operation, including the time to wake the database. @default 30000 */
  readonly queryTimeoutMs?: number
  /** Time limit of a transaction or batch. @default 60000 */
  readonly transactionTimeoutMs?: number
  /** Concurrent requests per credential. Further requests get a 429. @default 200 */
  readonly keyConcurrency?: number
  /**
   * Total bytes of request bodies and unread responses. One credential may use a quarter.
   * @default 536870912
   */
  readonly bufferedMaxBytes?: number
  /** Origins whose pages may call this gateway from a browser; `*` for all. @default none */
  readonly corsOrigins?: readonly string[]
  /** Domain under which each database has a host name of its own, for libSQL clients. @default none */
  readonly databaseDomain?: string | undefined
  /** The built files of the dashboard. @default the folder `dashboard` beside this program */
  readonly dashboardDirectory?: string | undefined
  /** Version shown in `/openapi.json`. @default '0.0.0' */
  readonly version?: string
}

/** Settings after defaults and checks. */
export type GatewayConfig = Required<GatewayInit> & { readonly dashboardDirectory: string }

/** @throws DbClusterError `CONFIG_INVALID` */
export const resolveConfig = (init: GatewayInit): GatewayConfig => ({
  bodyMaxBytes: checkRange('bodyMaxBytes', init.bodyMaxBytes ?? LIMITS.requestBytes, LIMITS.requestMaxBytes),
  queryTimeoutMs: checkRange('queryTimeoutMs', init.queryTimeoutMs ?? LIMITS.queryTimeoutMs, 600_000),
  transactionTimeoutMs: checkRange(
    'transactionTimeoutMs',
    init.transactionTimeoutMs ?? LIMITS.transactionTimeoutMs,
    600_000,
  ),
  keyConcurrency: checkRange('keyConcurrency', init.keyConcurrency ?? 200, 100_000),
  bufferedMaxBytes: checkRange('bufferedMaxBytes', init.bufferedMaxBytes ?? 512 * 1024 * 1024, 2 ** 40),
  corsOrigins: init.corsOrigins ?? [],
  databaseDomain: init.databaseDomain?.toLowerCase(),
  dashboardDirectory: init.dashboardDirectory ?? fileURLToPath(new URL('./dashboard', import.meta.url)),
  version: init.version ?? '0.0.0',
})

const checkRange = (name: string, value: number, max: number): number => {
  if (Number.isInteger(value) && value >= 1 && value <= max) return value
  throw new DbClusterError('CONFIG_INVALID', `${name} is ${value}`, { hint: `use a whole number from 1 to ${max}` })
}
