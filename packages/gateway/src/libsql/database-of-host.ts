import { ONLY_DATABASE } from '@dbcluster/protocol'
import type { GatewayConfig } from '../config.js'

/**
 * Returns the database that a host name such as `users.db.example.com` selects. For any other host name, the
 * credential selects the database.
 */
export const databaseOfHost = (host: string | null | undefined, { databaseDomain }: GatewayConfig): string => {
  const [name = ''] = (host ?? '').toLowerCase().split(':', 1)
  const isBelow = databaseDomain !== undefined && name.endsWith(`.${databaseDomain}`)
  return isBelow ? name.slice(0, -databaseDomain.length - 1) : ONLY_DATABASE
}
