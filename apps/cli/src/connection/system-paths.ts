import { loadNodeConfig } from '@dbcluster/config'
import type { JoinRole } from '@dbcluster/protocol'

/** Where the systemd units may write. */
export const SYSTEM_DATA_DIR = '/var/lib/dbcluster'

/** The configuration that a systemd unit reads. */
export const systemConfigOf = (role: JoinRole): string => `/etc/dbcluster/${role}.yaml`

/** The data directory of a node's configuration file; undefined if the file is missing, unreadable or invalid. */
export const configuredDataDir = (file: string): string | undefined => {
  try {
    return loadNodeConfig({ file, directory: '/' }).config.node.dataDir
  } catch {
    return undefined
  }
}
