import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import {
  isAlive,
  processesBelow,
  type RqlitedRef,
  type ShiftedClock,
  signalProcess,
  type TestNode,
} from '@dbcluster/testkit'
import type { OwnDisks } from '@dbcluster/testkit/machines'
import type { Host } from './machine.js'

/** The part of a node's configuration file that names addresses. */
interface Addresses {
  readonly node: { listen_addresses: readonly string[] }
  readonly discovery: { bootstrap_peers: readonly string[] }
}

/** One node of the run, with all that is its own: process, replicas' processes, host, disk. */
export class Member {
  readonly node: TestNode
  readonly host: Host
  readonly clock: ShiftedClock
  /** The file system of its data directory is small. */
  readonly isSmall: boolean
  /** In a run with faults of machines. */
  readonly disks: OwnDisks | undefined
  readonly peerId: string
  /** Of its HTTP API. */
  readonly url: string
  /** Of libp2p. */
  readonly port: number
  readonly configFile: string

  constructor(init: Pick<Member, 'node' | 'host' | 'clock' | 'isSmall' | 'disks' | 'url' | 'port' | 'configFile'>) {
    this.node = init.node
    this.host = init.host
    this.clock = init.clock
    this.isSmall = init.isSmall
    this.disks = init.disks
    this.peerId = init.node.peerId
    this.url = init.url
    this.port = init.port
    this.configFile = init.configFile
  }

  get name(): string {
    return this.host.name
  }

  /** How clients and gateways know it: this stays valid when its host moves. */
  get namedMultiaddr(): string {
    return `/dns4/${this.host.dnsName}/tcp/${this.port}/p2p/${this.peerId}`
  }

  /** Writes the current address of its host, and those of its bootstrap peers, into its configuration. */
  readdress(peers: readonly Member[]): void {
    const at = ({ host, port }: Member): string => `/ip4/${host.address}/tcp/${port}`
    const config = JSON.parse(readFileSync(this.configFile, 'utf8')) as Addresses
    config.node.listen_addresses = [at(this)]
    config.discovery.bootstrap_peers = peers.map((peer) => `${at(peer)}/p2p/${peer.peerId}`)
    writeFileSync(this.configFile, JSON.stringify(config))
  }

  /** Where its replica of a database lies. */
  replicaDirectory(app: string, database: string): string {
    return join(this.node.dataDir, `${app}_${database}`)
  }

  /** The process of a database's replica here, if it runs. */
  rqlited(database: string): RqlitedRef | undefined {
    return this.node.rqliteds().find((one) => one.database.endsWith(`_${database}`))
  }

  /** A signal for all processes of the node, as if it were for the whole host. */
  signalAll(signal: 'SIGKILL' | 'SIGSTOP' | 'SIGCONT'): void {
    // An rqlited may be the child of a node that was killed before.
    const others = [...this.node.rqliteds(), ...processesBelow(this.node.pid)]
    this.node.signal(signal)
    for (const other of others) signalProcess(other, signal)
  }

  /** Like a power cut: node and rqlited processes at once, with those that the node had just started. */
  async powerCut(): Promise<void> {
    this.signalAll('SIGKILL')
    await this.node.kill('SIGKILL')
    for (const rqlited of this.node.rqliteds()) if (isAlive(rqlited)) signalProcess(rqlited, 'SIGKILL')
  }
}
