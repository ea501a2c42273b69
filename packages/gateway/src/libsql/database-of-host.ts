import { ONLY_DATABASE } from '@dbcluster/protocol'
import type { GatewayConfig } from '../config.js'

/** The database that a host name stands for, such as `users.db.example.com`. With any other name, the credential has to tell. */
export const databaseOfHost = (host: string | null | undefined, { databaseDomain }: GatewayConfig): string => {
  const [name = ''] = (host ?? '').toLowerCase().split(':', 1)
  const isBelow = databaseDomain !== undefined && name.endsWith(`.${databaseDomain}`)
  return isBelow ? name.slice(0, -databaseDomain.length - 1) : ONLY_DATABASE
}
