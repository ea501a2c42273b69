import type { Row, Watch, WatchResult } from '@dbcluster/client'
import { eventually } from '@dbcluster/testkit'
import { failure } from './errors.js'

/** A loop over a live query that runs in the background. */
export class Watching {
  readonly results: WatchResult<Row>[] = []
  /** The code of the error that ended the loop; `none` after {@link stop}. */
  readonly ended: Promise<string>
  readonly #stop = new AbortController()
  #end: string | undefined

  constructor(begin: (signal: AbortSignal) => Watch<Row>) {
    const loop = async (): Promise<void> => {
      for await (const result of begin(this.#stop.signal)) this.results.push(result)
    }
    this.ended = failure(loop()).then((code) => {
      this.#end = code
      return code
    })
  }

  /** What {@link ended} has given; undefined while the loop runs. */
  get end(): string | undefined {
    return this.#end
  }

  /** The first value of each row of each result. */
  get values(): unknown[] {
    return this.results.flatMap(({ values }) => values.map(([first]) => first))
  }

  /** Waits until the last of {@link values} is this one. */
  async reaches(value: unknown): Promise<void> {
    const hasReached = await eventually(`a live query gives ${value}`, () => {
      if (this.#end !== undefined) return { end: this.#end }
      if (this.values.at(-1) === value) return {}
      throw new Error(`it has given ${this.values.slice(-5).join(', ')}`)
    })
    if ('end' in hasReached) throw new Error(`the live query has ended with ${hasReached.end} before it gave ${value}`)
  }

  stop(): Promise<string> {
    this.#stop.abort()
    return this.ended
  }
}

/** A response with server-sent events, as a client without the SDK reads it. */
export const openEvents = async (url: string, json: unknown, headers: Readonly<Record<string, string>>) => {
  const send = () =>
    fetch(`${url}/v1/database/watch`, {
      method: 'POST',
      headers: { 'content-type': 'application/json', ...headers },
      body: JSON.stringify(json),
    })
  // After a closed stream, `fetch` opens a spare connection. The server may time it out just as a request takes it.
  const response = await send().then((first) => (first.status === 408 ? send() : first))
  const reader = (response.body as ReadableStream<Uint8Array<ArrayBuffer>>)
    .pipeThrough(new TextDecoderStream())
    .getReader()
  let text = ''
  /** The fields of the next event; undefined at the end. */
  const next = async (): Promise<{ id?: string; event?: string; data: Record<string, unknown> } | undefined> => {
    for (;;) {
      const [whole, field = '', value, data = ''] = /^(?::\n\n)*(id|event): (.*)\ndata: (.*)\n\n/.exec(text) ?? []
      if (whole !== undefined) {
        text = text.slice(whole.length)
        return { [field]: value, data: JSON.parse(data) }
      }
      const part = await reader.read()
      if (part.done) return undefined
      text += part.value
    }
  }
  return { response, next, close: () => reader.cancel() }
}
