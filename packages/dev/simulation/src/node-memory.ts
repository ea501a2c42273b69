import type { CoordinatorConfig } from '@dbcluster/coordinator'
import type { StoreWrite } from '@dbcluster/metadata'
import { announceVersion, type NodeInfo } from '@dbcluster/protocol'

/** What a node tells others of itself. */
export const describeNode = (
  {
    peerId,
    host,
    zone,
    name,
  }: Readonly<Record<'peerId' | 'host', string> & Record<'zone' | 'name', string | undefined>>,
  { config, ports }: { readonly config: CoordinatorConfig; readonly ports: number },
): NodeInfo => ({
  ...(zone === undefined ? {} : { zone }),
  ...(name === undefined ? {} : { name }),
  address: host,
  multiaddrs: [`/dns4/${peerId.toLowerCase()}.sim/tcp/4001`],
  maxDatabases: config.maxAwake <= ports ? config.maxDatabases : Math.min(config.maxDatabases, ports),
  databases: 0,
  rqliteVersion: '8.26.7',
  rqliteMajor: config.rqliteMajor,
  version: announceVersion('0.2.0'),
})

/** Brings a store up to these writes. */
export const applyWrites = (store: Map<string, unknown>, writes: readonly StoreWrite[]): void => {
  for (const { key, value } of writes) {
    if (value === undefined) store.delete(key)
    else store.set(key, value)
  }
}
