import { fileURLToPath } from 'node:url'
import { DbClusterError, LIMITS } from '@dbcluster/protocol'

/** Settings of a gateway. */
export interface GatewayInit {
  /** Largest request body, in bytes, up to 20 MiB. @default 8388608 */
  readonly bodyMaxBytes?: number
  /** Time an operation may take, waking included. @default 30000 */
  readonly queryTimeoutMs?: number
  /** Time a transaction or batch may take. @default 60000 */
  readonly transactionTimeoutMs?: number
  /** Requests of one credential that are under way at once; what is beyond is a 429. @default 200 */
  readonly keyConcurrency?: number
  /** Bytes of bodies and unread answers, all together; one credential may hold a quarter. @default 536870912 */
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
