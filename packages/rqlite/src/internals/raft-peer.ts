/** One voter of a cluster. */
export interface RaftPeer {
  readonly id: string
  /** `host:port` of its Raft port. */
  readonly address: string
}

/** `host:port`, with the brackets that an IPv6 address needs. */
export const hostAndPort = (host: string, port: number): string =>
  host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`
