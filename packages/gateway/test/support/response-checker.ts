import { Ajv2020, type ValidateFunction } from 'ajv/dist/2020.js'

/** What a client has seen of a response. */
export interface SeenResponse {
  readonly method: string
  /** Without the query. */
  readonly path: string
  readonly status: number
  readonly contentType: string | undefined
  /** Absent: it was not read. */
  readonly text?: string
}

interface Described {
  readonly $ref?: string
  readonly content?: Readonly<Record<string, { readonly schema: object }>>
}

/** The parts of an OpenAPI document that describe responses. */
interface Document {
  readonly paths: Readonly<Record<string, Readonly<Record<string, { responses: Readonly<Record<string, Described>> }>>>>
  readonly components: { readonly responses: Readonly<Record<string, Described>> }
}

const TIME = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?(Z|[+-]\d\d:\d\d)$/
/** libSQL clients put this before a path. */
const DATABASE_PREFIX = /^\/db\/[^/]+(?=\/v1\/(execute|batch)$)/

/** Compares responses with an OpenAPI document. It compiles each schema when the first response needs it. */
export class ResponseChecker {
  readonly #document: Document
  readonly #ajv = new Ajv2020({
    strict: false,
    validateSchema: false,
    meta: false,
    formats: { 'date-time': TIME, binary: true },
  })
  readonly #validators = new Map<object, ValidateFunction>()
  /** Fixed paths come first. */
  readonly #templates: readonly (readonly [string, RegExp])[]

  constructor(document: unknown) {
    this.#document = document as Document
    this.#templates = Object.keys(this.#document.paths)
      .sort((a, b) => Number(a.includes('{')) - Number(b.includes('{')))
      .map((path) => [path, new RegExp(`^${path.replaceAll(/\{\w+\}/g, '[^/]+')}$`)])
  }

  /** How a response differs from the document. Undefined if it fits, or if its path is no part of the API, such as that of a page. */
  mismatchOf({ method, path: given, status, contentType = '', text }: SeenResponse): string | undefined {
    const path = decoded(given).replace(DATABASE_PREFIX, '')
    if (!path.startsWith('/v1/') || method === 'HEAD' || method === 'OPTIONS') return undefined
    const { paths, components } = this.#document
    const verb = method.toLowerCase()
    const [template] = this.#templates.find(([one, pattern]) => paths[one]?.[verb] && pattern.test(path)) ?? []
    const what = `${method} ${template ?? path} ${status}`
    if (template === undefined) return status < 400 ? `${what}: the endpoint is not listed` : undefined
    const listed = paths[template]?.[verb]?.responses[status]
    const { content } = (listed?.$ref ? components.responses[listed.$ref.replace(/.*\//, '')] : listed) ?? {}
    if (content === undefined) return `${what}: the status is not listed`
    const [, { schema } = { schema: undefined }] =
      Object.entries(content).find(([type]) => essenceOf(type) === essenceOf(contentType)) ?? []
    if (schema === undefined) return `${what}: the media type "${contentType}" is not listed`
    const fault = text !== undefined && isJson(contentType) ? this.#faultOf(schema, text) : undefined
    return fault && `${what}: ${fault}, in ${text?.slice(0, 500).trim()}`
  }

  #faultOf(schema: object, text: string): string | undefined {
    const validate =
      this.#validators.get(schema) ?? this.#ajv.compile({ components: this.#document.components, ...schema })
    this.#validators.set(schema, validate)
    try {
      return validate(JSON.parse(text)) ? undefined : this.#ajv.errorsText(validate.errors, { dataVar: 'body' })
    } catch {
      return 'the body is not JSON'
    }
  }
}

/** Whether a media type is JSON, or a kind of it. */
export const isJson = (contentType: string | undefined): boolean => /[/+]json$/.test(essenceOf(contentType ?? ''))

const essenceOf = (contentType: string): string => contentType.replace(/\s*;.*/, '')

const decoded = (path: string): string => {
  try {
    return decodeURI(path)
  } catch {
    return path
  }
}
