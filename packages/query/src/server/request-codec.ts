import {
  type ClientRequest,
  ClientRequestSchema,
  type ClientResponse,
  createChecker,
  DbClusterError,
  decodeMessage,
  decodeWithBody,
  encodeMessage,
  encodeWithBody,
  type ForwardRequest,
  ForwardRequestSchema,
  isJsonMessage,
  isRawResult,
  RAW_MAX_CHARS,
  RawClientHeadSchema,
  type RawForms,
  RawForwardHeadSchema,
  type RawHead,
  type RawResult,
  type WriteResult,
} from '@dbcluster/protocol'
import { encodeSmall } from '@dbcluster/replica'

/** A character takes up to three bytes, and the head has a credential or a list of databases. */
const RAW_MAX_BYTES = 3 * RAW_MAX_CHARS + 256 * 1024
/** The largest rows of a write that get a body, and what each value counts beside its own bytes. */
const [WRITTEN_MAX_BYTES, VALUE_BYTES] = [64 * 1024, 32]

/** Decodes and checks the requests of peers, and encodes the responses. Each request has an operation, or the body of an HTTP request. */
export class RequestCodec {
  readonly #forms: RawForms
  readonly #client = createChecker(ClientRequestSchema)
  readonly #forward = createChecker(ForwardRequestSchema)
  readonly #clientHead = createChecker(RawClientHeadSchema)
  readonly #forwardHead = createChecker(RawForwardHeadSchema)

  constructor(forms: RawForms) {
    this.#forms = forms
  }

  /** @throws DbClusterError `INVALID_REQUEST` */
  fromClient(payload: Uint8Array): ClientRequest {
    if (!isJsonMessage(payload)) return this.#client.check(decodeMessage(payload)) as ClientRequest
    const { head, body = '' } = split(payload)
    return this.#requestOf(this.#clientHead.check(head), body)
  }

  /** @throws DbClusterError `INVALID_REQUEST` */
  fromMember(payload: Uint8Array): ForwardRequest {
    if (!isJsonMessage(payload)) return this.#forward.check(decodeMessage(payload)) as ForwardRequest
    const { head, body } = split(payload)
    if (body === undefined) return this.#forward.check(head) as ForwardRequest
    const { principal, hops, request } = this.#forwardHead.check(head)
    return { principal, hops, request: this.#requestOf(request, body) }
  }

  /**
   * A gateway learns from `takesRaw` that it may send bodies to this node.
   * @param payload of the request. A response is JSON only if that is
   */
  encode(response: ClientResponse, request: ClientRequest | undefined, payload: Uint8Array): Uint8Array {
    const raw = response.ok ? this.#rawResultOf(response, request) : undefined
    const encode = isJsonMessage(payload) ? encodeSmall : encodeMessage
    if (raw === undefined) return encode({ takesRaw: true, ...response })
    const { body, ...result } = raw
    return encodeWithBody({ ...response, result }, body)
  }

  #rawResultOf(
    { result, meta }: ClientResponse & { readonly ok: true },
    request: ClientRequest | undefined,
  ): RawResult | undefined {
    if (isRawResult(result)) return result
    if (request?.raw === undefined || request.operation.op !== 'execute') return undefined
    const { rows = [], rowsAffected } = result as WriteResult
    const body = isSmall(rows) ? this.#forms[request.raw.form].written(result as WriteResult, meta) : undefined
    return body === undefined ? undefined : { body, count: rows.length, rowsAffected }
  }

  #requestOf({ form, op, database, ...request }: RawHead, body: string): ClientRequest {
    return { operation: this.#forms[form].read(body, { op, database }), raw: { form, body }, ...request }
  }
}

/** JSON can take several times the bytes of CBOR, so large rows might not fit in a message. */
const isSmall = (rows: NonNullable<WriteResult['rows']>): boolean => {
  let bytes = 0
  for (const row of rows) {
    for (const value of row)
      bytes += VALUE_BYTES + (typeof value === 'string' || value instanceof Uint8Array ? value.length : 0)
    if (bytes > WRITTEN_MAX_BYTES) return false
  }
  return true
}

const split = (payload: Uint8Array): ReturnType<typeof decodeWithBody> => {
  try {
    const parts = payload.length <= RAW_MAX_BYTES ? decodeWithBody(payload) : undefined
    if (parts !== undefined && (parts.body?.length ?? 0) <= RAW_MAX_CHARS) return parts
  } catch {
    // The error below covers it.
  }
  const expected = `a line of JSON and a body of at most ${RAW_MAX_CHARS} characters`
  throw new DbClusterError('INVALID_REQUEST', `a message of ${payload.length} bytes is not ${expected}`)
}
