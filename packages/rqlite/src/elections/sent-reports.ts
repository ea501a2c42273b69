import type { RaftPacket, RaftReport } from '@dbcluster/protocol'

/** Unconfirmed changes beyond the number of reports. With more, all reports are sent instead. */
const SPARE_CHANGES = 64

/** The number of a version, if it belongs to the same run of a node as `other`. */
export const numberIn = (version: string, other: string): number => {
  const [run, number] = version.split('.')
  return other.startsWith(`${run}.`) ? Number(number) : Number.NaN
}

/** This node's reports to one other node, and what has changed since the version that it has confirmed. */
export class SentReports {
  version: string
  readonly #nextVersion: () => string
  readonly #reports = new Map<string, RaftReport>()
  /** The number of the version in which a report last changed or ended, for all changes after `#base`. */
  readonly #changes = new Map<string, number>()
  #base: number
  #confirmed = ''

  constructor(nextVersion: () => string) {
    this.#nextVersion = nextVersion
    this.version = nextVersion()
    this.#base = this.#numberOf(this.version)
  }

  get size(): number {
    return this.#reports.size
  }

  get isConfirmed(): boolean {
    return this.#confirmed === this.version
  }

  has(key: string): boolean {
    return this.#reports.has(key)
  }

  /** Replaces a report, or ends it. */
  set(key: string, report: RaftReport | undefined): void {
    if (report === undefined) this.#reports.delete(key)
    else this.#reports.set(key, report)
    this.version = this.#nextVersion()
    this.#changes.set(key, this.#numberOf(this.version))
    if (this.#changes.size > this.size + SPARE_CHANGES) this.#forgetUpTo(this.version)
  }

  confirm(version: string): void {
    this.#confirmed = version
    if (this.#numberOf(version) > this.#base) this.#forgetUpTo(version)
  }

  /** What the other node lacks. */
  news(): Pick<RaftPacket, 'reports' | 'since' | 'ended'> {
    if (this.isConfirmed) return {}
    if (this.#numberOf(this.#confirmed) !== this.#base) return { reports: Object.fromEntries(this.#reports) }
    const [reports, ended]: [Record<string, RaftReport>, string[]] = [{}, []]
    for (const key of this.#changes.keys()) {
      const report = this.#reports.get(key)
      if (report === undefined) ended.push(key)
      else reports[key] = report
    }
    return { since: this.#confirmed, reports, ended }
  }

  #forgetUpTo(version: string): void {
    this.#base = this.#numberOf(version)
    for (const [key, number] of this.#changes) if (number <= this.#base) this.#changes.delete(key)
  }

  #numberOf(version: string): number {
    return numberIn(version, this.version)
  }
}
