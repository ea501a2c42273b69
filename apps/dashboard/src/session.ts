import {
  type Client,
  createClientOver,
  createHttpTransport,
  DbClusterError,
  isDbClusterError,
  type Operation,
  type OperationOf,
  type OperationResults,
  type Transport,
  type WhoamiResult,
} from '@dbcluster/client'
import { type Results, toCamelCase } from '@dbcluster/client/internal'
import { fromErrorBody, timeLimitMs } from '@dbcluster/protocol/client'
import { createContext } from 'preact'
import { useContext } from 'preact/hooks'

/** Where the HTTP API is: where the page came from, also behind a proxy that adds a prefix. */
export const serverUrl = (): string => new URL('.', location.href).href.replace(/\/$/, '')

/** The tab remembers the credential, so that a reload keeps it. Closing the tab forgets it. */
const STORED_AS = 'credential'

type OperatorOperation = 'capacity' | 'drainNode' | 'forgetNode'

/** A credential that a node has accepted, and the ways to use it. */
export class Session {
  readonly who: WhoamiResult
  /** Why the nodes refuse the credential now. It has expired, or was revoked. */
  refusal: DbClusterError | undefined
  /** Called when {@link refusal} is set. */
  onRefused: () => void = () => undefined
  readonly #credential: string

  private constructor(credential: string, who: WhoamiResult) {
    this.#credential = credential
    this.who = who
  }

  /** @throws DbClusterError `UNAUTHENTICATED`, `NODE_UNREACHABLE` */
  static async open(credential: string): Promise<Session> {
    if (!/^[\x21-\x7e]{1,8192}$/.test(credential)) {
      throw new DbClusterError('UNAUTHENTICATED', 'this is neither an API key nor a JWT', {
        hint: 'paste it as one line, without spaces',
      })
    }
    const client = createClientOver(createHttpTransport({ url: serverUrl() }), credential)
    const who = await client.whoami({ timeoutMs: 10_000 }).catch((error: unknown) => Promise.reject(forPeople(error)))
    storage.set(STORED_AS, credential)
    return new Session(credential, who)
  }

  /** Reads the credential of a link (`#key=…`) and removes it from the address. Without a link, returns the stored credential. */
  static takeCredential(): string | undefined {
    const [, given] = /^#key=(.+)$/.exec(location.hash) ?? []
    if (given === undefined) return storage.get(STORED_AS)
    history.replaceState(null, '', '#/')
    return given
  }

  /** Signs out. Work that still runs sends no further request. */
  end(): void {
    this.refusal = new DbClusterError('CANCELLED', 'you have signed out')
    storage.clear()
  }

  /** The time of the network, from which durations count. The browser's clock may be wrong. */
  async nowMs(): Promise<number> {
    const { time } = await this.call<'whoami'>({ op: 'whoami' })
    return time === undefined ? Date.now() : Date.parse(time)
  }

  /** Whether the credential may change rows. */
  get mayWrite(): boolean {
    return this.who.scope !== 'read'
  }

  /** Whether it may delete, back up and restore. */
  get isAdmin(): boolean {
    return this.who.scope === 'admin'
  }

  get mayManageKeys(): boolean {
    return this.isAdmin && this.who.databases === null
  }

  /** A client of one app. Without an app, an operator's client sees all of them. */
  client(app: string = this.who.app): Client {
    return createClientOver(this.#transport(app))
  }

  /** For operations that a client has no method for. */
  async call<O extends keyof Results>(operation: OperationOf<O>): Promise<Results[O]> {
    const requestId = `page-${Math.random().toString(36).slice(2)}`
    const { result } = await this.#transport(this.who.app).call<O>(operation, {
      timeoutMs: timeLimitMs((operation as Operation).op),
      requestId,
    })
    return toCamelCase(result)
  }

  /** What only `dbcluster dashboard` serves. */
  operate<T extends OperationOf<OperatorOperation>>({ op, ...fields }: T): Promise<OperationResults[T['op']]> {
    return this.#post(op, fields)
  }

  /** Where applications reach the HTTP API. Undefined: the node of an operator's dashboard serves none. */
  async apiUrl(): Promise<string | undefined> {
    if (!this.who.operator) return serverUrl()
    return (await this.#post<{ readonly api_url: string | null }>('about', {})).api_url ?? undefined
  }

  #transport(app: string): Transport {
    const http = createHttpTransport({ url: serverUrl() })
    const credential = app === this.who.app ? this.#credential : `${app}:${this.#credential}`
    return {
      connect: () => http.connect(),
      status: () => http.status(),
      close: () => http.close(),
      call: (operation, options) => this.#watch(() => http.call(operation, { ...options, credential })),
    }
  }

  #post<T>(name: string, fields: object): Promise<T> {
    return this.#watch(async () => {
      const headers = { authorization: `Bearer ${this.#credential}`, 'content-type': 'application/json' }
      const init = { method: 'POST', headers, body: JSON.stringify(fields) }
      const response = await fetch(`${serverUrl()}/v1/operator/${name}`, init).catch((cause: unknown) => {
        throw noAnswer(cause)
      })
      const body = await response.json()
      if (!response.ok) throw fromErrorBody(body.error)
      return body as T
    })
  }

  async #watch<T>(request: () => Promise<T>): Promise<T> {
    if (this.refusal !== undefined) throw this.refusal
    try {
      return await request()
    } catch (error) {
      if (isDbClusterError(error) && error.code === 'UNAUTHENTICATED') {
        this.refusal = error
        this.onRefused()
      }
      throw forPeople(error)
    }
  }
}

/** The SDK's hint for a server that does not answer is for programmers. */
const forPeople = (error: unknown): unknown =>
  isDbClusterError(error) && error.code === 'NODE_UNREACHABLE' && error.cause instanceof TypeError
    ? noAnswer(error)
    : error

const noAnswer = (cause: unknown): DbClusterError =>
  new DbClusterError('NODE_UNREACHABLE', `the server at ${location.host} does not answer`, {
    hint: 'it may be down or restarting. Start it again, or open the dashboard of another node',
    cause,
  })

/** The memory of this tab. Browsers may refuse it or find it full: then the page forgets at the next reload. */
export const storage = {
  get: (name: string): string | undefined => attempt(() => sessionStorage.getItem(name) ?? undefined),
  set: (name: string, value: string): void => attempt(() => sessionStorage.setItem(name, value)),
  clear: (): void => attempt(() => sessionStorage.clear()),
}

const attempt = <T>(use: () => T): T | undefined => {
  try {
    return use()
  } catch {
    return undefined
  }
}

export const SessionContext = createContext<Session | undefined>(undefined)

/** The session of a page. Pages exist only while there is one. */
export const useSession = (): Session => useContext(SessionContext) as Session
