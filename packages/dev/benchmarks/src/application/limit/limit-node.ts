/**
 * One node of a limit. Its argument is a {@link LimitNodeInit} as JSON. It sends its parent a message when other nodes can connect,
 * waits for a message, and sends another when it serves HTTP.
 */
import { once } from 'node:events'
import { createServer } from 'node:http'
import { type Call, listen } from './links.js'
import { type OwnInit, ownReplicas } from './own-replica.js'
import { Pipelines } from './pipelines.js'
import type { Replica, Send } from './replica.js'
import { SharedLog, type SharedLogInit } from './shared-log.js'

export interface LimitNodeInit {
  readonly node: number
  readonly httpPort: number
  /** Of all nodes. */
  readonly linkPorts: readonly number[]
  readonly credential: string
  readonly storage: OwnInit | SharedLogInit
}

const HEARTBEAT = { everyMs: 250, supportsMs: 60_000 } as const

const init: LimitNodeInit = JSON.parse(process.argv[2] ?? '')
const links = new Map<number, Call>()
let supportedUntilMs = 0

const others = [...init.linkPorts.keys()].filter((node) => node !== init.node)
const call = (node: number, text: string): Promise<string> => new Promise((respond) => links.get(node)?.(text, respond))
const send: Send = (node, message) => call(node, message.join('\n'))
const heartbeat = async (): Promise<void> => {
  await Promise.all(others.map((node) => call(node, '')))
  supportedUntilMs = performance.now() + HEARTBEAT.supportsMs
}
const replicas =
  'log' in init.storage ? new SharedLog(init.storage, init.node, send) : ownReplicas(init.storage, others, send)
const pipelines = new Pipelines({ ...init, isSupported: (atMs) => atMs < supportedUntilMs })

const serve = (replica: Replica, credential: string, text: string): Promise<string | undefined> =>
  pipelines.serve(replica, credential, text).catch((error: Error) => JSON.stringify({ error: error.message }))

/** Another node forwards the bytes of a request as a message, with the credential as its kind. */
const answer = (message: string): string | Promise<string> => {
  if (message === '') return ''
  const [name = '', kind = ''] = message.split('\n', 2)
  const text = message.slice(name.length + kind.length + 2)
  if (!kind.startsWith('Bearer ')) return replicas.onMessage([name, kind, text])
  return serve(replicas.get(name), kind, text) as Promise<string>
}

const dial = await listen(init.linkPorts[init.node] as number, answer)
process.send?.('listening')
await once(process, 'message')
for (const node of others) links.set(node, await dial(init.linkPorts[node] as number))
await heartbeat()
setInterval(() => void heartbeat(), HEARTBEAT.everyMs)

// The load keeps a pool of connections, and does not expect an idle one to close.
const server = createServer({ keepAliveTimeout: 0 }, (request, response) => {
  const respond = (body: string): void =>
    void response
      .writeHead(200, { 'content-type': 'application/json', 'content-length': Buffer.byteLength(body) })
      .end(body)
  const onBody = async (text: string): Promise<void> => {
    const [name, credential] = [request.url?.split('/')[2] ?? '', request.headers.authorization ?? '']
    const replica = replicas.get(name)
    const result =
      replica.leader === init.node || replica.mayRead() ? await serve(replica, credential, text) : undefined
    if (result === undefined) links.get(replica.leader)?.(`${name}\n${credential}\n${text}`, respond)
    else respond(result)
  }
  let text = ''
  request.setEncoding('utf8').on('end', () => void onBody(text))
  request.on('data', (chunk: string) => {
    text += chunk
  })
})
server.listen(init.httpPort, '127.0.0.1', () => process.send?.('serving'))
