import type { NameRange } from '@dbcluster/metadata'
import { type DatabaseRecord, isSharedLog, type Logger, type ReplicaState } from '@dbcluster/protocol'
import type { ScrubCoordinator, Stored, Verdict } from '../../src/scrub/components.js'

const nothing = (): void => undefined
export const SILENT: Logger = { error: nothing, warn: nothing, info: nothing, debug: nothing, child: () => SILENT }

/** A stored value in memory. */
export class Memory<T> implements Stored<T> {
  json: string | undefined
  writes = 0

  read(): T | undefined {
    return this.json === undefined ? undefined : JSON.parse(this.json)
  }

  async write(value: T): Promise<void> {
    this.writes += 1
    this.json = JSON.stringify(value)
  }
}

/** The record with other states of some replicas. */
export const withStates = (
  record: DatabaseRecord,
  states: Readonly<Record<string, Omit<ReplicaState, 'clusterId'>>>,
): DatabaseRecord => {
  const { clusterId } = record.decree
  const changed = Object.entries(states).map(([peerId, state]) => [
    peerId,
    { value: { clusterId, ...state }, clock: {} },
  ])
  return { ...record, replicas: { ...record.replicas, ...Object.fromEntries(changed) } }
}

/** A coordinator whose verifications the test decides. */
export class FakeCoordinator implements ScrubCoordinator {
  level = 6
  admitted = true
  readonly visits: { readonly name: string; readonly scrub: string; readonly atMs: number }[] = []
  verify: (name: string) => Verdict | Promise<Verdict> = () => 'sound'
  readonly #records: Map<string, DatabaseRecord>
  #names: readonly string[]

  constructor(records: readonly DatabaseRecord[]) {
    this.#records = new Map(records.map((record) => [record.name, record]))
    this.#names = [...this.#records.keys()].sort()
  }

  get visited(): readonly string[] {
    return this.visits.map(({ name }) => name)
  }

  put(record: DatabaseRecord): void {
    this.#records.set(record.name, record)
    this.#names = [...this.#records.keys()].sort()
  }

  record(name: string): DatabaseRecord | undefined {
    return this.#records.get(name)
  }

  database(name: string): DatabaseRecord | undefined {
    return this.record(name)?.deleted === false ? this.record(name) : undefined
  }

  records(prefix: string): DatabaseRecord[] {
    return this.#names.flatMap((name) => (name.startsWith(prefix) && this.record(name)) || [])
  }

  databases(_prefix: string, { after = '', limit = Number.POSITIVE_INFINITY }: NameRange = {}): DatabaseRecord[] {
    const from = this.#names.findIndex((name) => name > after && !isSharedLog(name))
    return from < 0 ? [] : this.#names.slice(from, from + limit).flatMap((name) => this.database(name) ?? [])
  }

  async ask({ name, scrub }: { readonly name: string; readonly scrub: string }): Promise<{ verdict: Verdict }> {
    this.visits.push({ name, scrub, atMs: performance.now() })
    return { verdict: await this.verify(name) }
  }
}
