import { Agent, request } from 'node:http'

/** It closes an idle connection before a server does. */
const AGENT = new Agent({ keepAlive: true, timeout: 3_000 })

/** The plainest HTTP client there is, the same for both: the SDK's own work is not what is compared here. */
export const post = async (...request: Request): Promise<void> => void (await send(...request))

/** The same, with the parsed response. */
export const postForJson = async <T>(...request: Request): Promise<T> => JSON.parse(await send(...request))

type Request = readonly [url: string, body: unknown, headers?: Readonly<Record<string, string>>]

/** A response with an error. */
export class ResponseError extends Error {
  /** The first error code in it, if the server has such codes. */
  readonly code: string | undefined
  readonly body: string

  constructor(message: string, body: string) {
    super(`${message} ${body.slice(0, 300)}`)
    this.code = /"code":"(\w+)"/.exec(body)?.[1]
    this.body = body
  }
}

const send = (...[url, body, headers = {}]: Request): Promise<string> =>
  new Promise((resolve, reject) => {
    const options = { method: 'POST', agent: AGENT, headers: { 'content-type': 'application/json', ...headers } }
    const sent = request(url, options, (response) => {
      let text = ''
      response.setEncoding('utf8')
      response.on('data', (chunk: string) => {
        text += chunk
      })
      response.on('end', () =>
        response.statusCode === 200 && !text.includes('"error"')
          ? resolve(text)
          : reject(new ResponseError(`${url}: ${response.statusCode}`, text)),
      )
      response.on('error', reject)
    })
    sent.on('error', reject)
    sent.end(JSON.stringify(body))
  })
