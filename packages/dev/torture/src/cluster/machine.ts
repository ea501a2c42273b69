/** A place in the network where processes run. */
export interface Host {
  readonly name: string
  /** Where it is now: {@link Machine.move} changes that. */
  readonly address: string
  /** Resolves to its current address on all hosts. Clients and gateways know nodes by it. */
  readonly dnsName: string
  /** The command that becomes a program on this host; empty where there is one host only. */
  readonly launcher: readonly string[]
}

/** The hosts of a run, and what can be done to them. */
export interface Machine {
  readonly kind: 'namespaces' | 'loopback'
  /** Where the clients are. */
  readonly clients: Host
  addHost(name: string): Promise<Host>
  /** Gives a host another address; its old one leads nowhere. @throws Error on a loopback machine */
  move(host: Host): Promise<void>
  /** Lets packets from one host to another pass, or silently swallows them. @throws Error on a loopback machine */
  setWay(from: Host, to: Host, way: 'open' | 'cut'): Promise<void>
  /** A directory with exactly this much room. @throws Error on a loopback machine */
  smallDirectory(name: string, bytes: number): Promise<string>
}
