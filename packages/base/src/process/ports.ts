import type { Duplex } from 'node:stream'
import { BatchStream } from './batch-stream.js'

/** What a {@link Port} reports. */
export interface PortEvents {
  readonly onBatch: (batch: readonly unknown[]) => void
  /** The connection is gone. May be called more than once. */
  readonly onEnd: (error?: Error) => void
}

/** Opens the connection under a channel. @returns the function that sends a batch */
export type Port = (events: PortEvents) => (batch: readonly unknown[]) => void

/** One end of Node.js's IPC channel: `process` in the child, the `ChildProcess` in the parent. */
export interface IpcEnd {
  send?(message: readonly unknown[], callback: (error: Error | null) => void): unknown
  on(event: 'message', listener: (message: unknown) => void): unknown
  on(event: 'disconnect', listener: () => void): unknown
}

/** A connection over a pipe. */
export const streamPort =
  (stream: Duplex): Port =>
  ({ onBatch, onEnd }) => {
    const batches = new BatchStream(stream, onBatch)
    stream.on('error', onEnd).on('close', () => onEnd())
    return (batch) => batches.send(batch)
  }

/** A connection over Node.js's IPC channel. It carries only what JSON can, and an undefined argument or result arrives as null. Messages that are not arrays are left to other listeners. */
export const ipcPort =
  (end: IpcEnd): Port =>
  ({ onBatch, onEnd }) => {
    end.on('message', (message) => Array.isArray(message) && onBatch(message))
    end.on('disconnect', () => onEnd())
    return (batch) => void end.send?.(batch, (error) => error !== null && onEnd(error))
  }
