import { loadNodeConfig } from '@dbcluster/config'
import type { JoinRole } from '@dbcluster/protocol'

/** The directory that the systemd units may write to. */
export const SYSTEM_DATA_DIR = '/var/lib/dbcluster'

/** The path of the configuration file that the systemd unit for `role` reads. */
export const systemConfigOf = (role: JoinRole): string => `/etc/dbcluster/${role}.yaml`

/** Returns the data directory that is set in a node's configuration file, or undefined if the file is missing, unreadable or invalid. */
export const configuredDataDir = (file: string): string | undefined => {
  try {
    return loadNodeConfig({ file, directory: '/' }).config.node.dataDir
  } catch {
    return undefined
  }
}
