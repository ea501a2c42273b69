import type { Value } from './sqlite.js'

export type Statement = readonly [sql: string, ...args: Value[]]

/** One node's part of a database of a limit. Each result is the text of a result in libSQL's protocol. */
export interface Replica {
  /** The node that takes the writes. */
  readonly leader: number
  /** Whether this follower has a lease, and so may read by itself. It is called once for each request. */
  mayRead(): boolean
  read(sql: string, args: readonly Value[]): string
  write(sql: string, args: readonly Value[]): Promise<string>
  /** Waits until the database is free. */
  begin(): Promise<Transaction>
}

/** An open transaction. It holds its database. */
export interface Transaction {
  run(sql: string, args: readonly Value[], isRead: boolean): string
  commit(): Promise<void>
}

/** What two nodes tell each other. No part but the last has a line break. */
export type Message = readonly [database: string, kind: string, text: string]

/** Sends a message to another node. @returns its response */
export type Send = (node: number, message: Message) => Promise<string>

/** The replicas of one node. The two limits differ only in this. */
export interface Replicas {
  get(name: string): Replica
  /** @returns the response */
  onMessage(message: Message): string
}
