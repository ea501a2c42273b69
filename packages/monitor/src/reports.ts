import {
  type Checker,
  createChecker,
  DbClusterError,
  decodeMessage,
  encodeMessage,
  type Roster,
} from '@dbcluster/protocol'
import { type Static, type TSchema, Type } from '@sinclair/typebox'

/** The libp2p protocol on which members ask each other for reports. */
export const REPORT_PROTOCOL = '/dbcluster/report/1'

/** A node that takes longer counts as silent. */
const REPORT_WITHIN_MS = 5_000

/** What reports need of a node. */
export interface ReportsComponents {
  readonly coordinator: { readonly roster: Roster | undefined }
  readonly network: {
    readonly peerId: string
    connectedPeers(): readonly string[]
    health(peerId: string): { readonly state: 'healthy' | 'suspect' | 'unhealthy' }
    request(peerId: string, protocol: string, payload: Uint8Array, options: { timeoutMs: number }): Promise<Uint8Array>
  }
}

/** One kind of report: what a request for it looks like, and how this node makes its own. */
export interface ReportKind<S extends TSchema, R> {
  readonly name: string
  readonly request: S
  make(request: Static<S>): R | Promise<R>
}

/** The reports of all members. */
export interface Gathered<R> {
  /** By peer id, with that of this node. */
  readonly reports: ReadonlyMap<string, R>
  /** Peer ids of members that did not answer, sorted. */
  readonly silent: readonly string[]
}

const envelope = createChecker(
  Type.Object({ kind: Type.String({ maxLength: 64 }), request: Type.Unknown() }, { additionalProperties: false }),
)

/** Each node knows only its own counts and resources. This collects them from all members, in one round. */
export class Reports {
  readonly #components: ReportsComponents
  readonly #makers = new Map<string, (request: unknown) => unknown>()

  constructor(components: ReportsComponents) {
    this.#components = components
  }

  /**
   * Lets this node answer requests of one kind.
   * @returns a function that gathers this kind from all members.
   */
  define<S extends TSchema, R>(kind: ReportKind<S, R>): (request: Static<S>) => Promise<Gathered<R>> {
    const checker: Checker<Static<S>> = createChecker(kind.request)
    this.#makers.set(kind.name, (request) => kind.make(checker.check(request)))
    return (request) => this.#gather(kind, request)
  }

  /** Answers a request on {@link REPORT_PROTOCOL}. Let it come from members only. @throws DbClusterError `INVALID_REQUEST` */
  async handle({ payload }: { readonly payload: Uint8Array }): Promise<Uint8Array> {
    const { kind, request } = envelope.check(decodeMessage(payload))
    const make = this.#makers.get(kind)
    if (make === undefined) throw new DbClusterError('INVALID_REQUEST', `there is no report ${JSON.stringify(kind)}`)
    return encodeMessage(await make(request))
  }

  async #gather<S extends TSchema, R>(kind: ReportKind<S, R>, request: Static<S>): Promise<Gathered<R>> {
    const { coordinator, network } = this.#components
    const others = (coordinator.roster?.members ?? []).map(({ peerId }) => peerId).filter((id) => id !== network.peerId)
    const connected = new Set(network.connectedPeers())
    const payload = encodeMessage({ kind: kind.name, request })
    const reports = new Map<string, R>()
    const askPeer = async (peerId: string): Promise<void> => {
      const answer = await network.request(peerId, REPORT_PROTOCOL, payload, { timeoutMs: REPORT_WITHIN_MS })
      reports.set(peerId, decodeMessage(answer) as R)
    }
    // A node that is known to be down would delay every answer by the whole timeout.
    const asked = others.filter((peerId) => connected.has(peerId) && network.health(peerId).state !== 'unhealthy')
    const [own] = await Promise.all([kind.make(request), Promise.allSettled(asked.map(askPeer))])
    reports.set(network.peerId, own)
    return { reports, silent: others.filter((peerId) => !reports.has(peerId)).sort() }
  }
}
