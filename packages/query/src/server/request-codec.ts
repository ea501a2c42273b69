import {
  type ClientRequest,
  ClientRequestSchema,
  type ClientResponse,
  createChecker,
  DbClusterError,
  decodeMessage,
  encodeMessage,
  type ForwardRequest,
  ForwardRequestSchema,
} from '@dbcluster/protocol'
import {
  decodeWithBody,
  encodeWithBody,
  hasBody,
  isRawResult,
  RAW_MAX_CHARS,
  RawClientHeadSchema,
  type RawForms,
  RawForwardHeadSchema,
  type RawHead,
} from '@dbcluster/protocol/internal'

/** A character takes up to three bytes, and the head has a credential or a list of databases. */
const RAW_MAX_BYTES = 3 * RAW_MAX_CHARS + 256 * 1024

/** Decodes and checks the requests of peers, and encodes the responses. Each request has an operation, or the body of an HTTP request. */
export class RequestCodec {
  readonly #forms: RawForms | undefined
  readonly #client = createChecker(ClientRequestSchema)
  readonly #forward = createChecker(ForwardRequestSchema)
  readonly #clientHead = createChecker(RawClientHeadSchema)
  readonly #forwardHead = createChecker(RawForwardHeadSchema)

  constructor(forms: RawForms | undefined) {
    this.#forms = forms
  }

  /** @throws DbClusterError `INVALID_REQUEST` */
  fromClient(payload: Uint8Array): ClientRequest {
    if (!hasBody(payload)) return this.#client.check(decodeMessage(payload)) as ClientRequest
    const { head, body } = split(payload)
    return this.#requestOf(this.#clientHead.check(head), body)
  }

  /** @throws DbClusterError `INVALID_REQUEST` */
  fromMember(payload: Uint8Array): ForwardRequest {
    if (!hasBody(payload)) return this.#forward.check(decodeMessage(payload)) as ForwardRequest
    const { head, body } = split(payload)
    const { principal, hops, request } = this.#forwardHead.check(head)
    return { principal, hops, request: this.#requestOf(request, body) }
  }

  /** A gateway learns from `takesRaw` that it may send bodies to this node. */
  encode(response: ClientResponse): Uint8Array {
    if (response.ok && isRawResult(response.result))
      return encodeWithBody({ ...response, result: { count: response.result.count } }, response.result.body)
    return encodeMessage(this.#forms === undefined ? response : { takesRaw: true, ...response })
  }

  #requestOf({ form, database, ...request }: RawHead, body: string): ClientRequest {
    // The sender retries after this error, and then sends the operation.
    if (this.#forms === undefined) throw new DbClusterError('NOT_REPLICA', 'this node reads no bodies of HTTP requests')
    return { operation: this.#forms[form].read(body, database), raw: { form, body }, ...request }
  }
}

const split = (payload: Uint8Array): ReturnType<typeof decodeWithBody> => {
  try {
    const parts = payload.length <= RAW_MAX_BYTES ? decodeWithBody(payload) : undefined
    if (parts !== undefined && parts.body.length <= RAW_MAX_CHARS) return parts
  } catch {
    // The error below covers it.
  }
  const expected = `a line of JSON and a body of at most ${RAW_MAX_CHARS} characters`
  throw new DbClusterError('INVALID_REQUEST', `a message of ${payload.length} bytes is not ${expected}`)
}
