/**
 * One node of the limit. Its argument is a {@link LimitNodeInit} as JSON. It sends its parent a message when other nodes can connect,
 * waits for a message, and sends another when it serves HTTP.
 */
import { once } from 'node:events'
import { createServer } from 'node:http'
import { type Call, listen } from './links.js'
import { Pipelines } from './pipelines.js'
import { Replica, type ReplicaInit } from './replica.js'

export interface LimitNodeInit {
  readonly node: number
  readonly httpPort: number
  /** Of all nodes. */
  readonly linkPorts: readonly number[]
  readonly credential: string
  readonly hasChecks: boolean
  readonly replicas: readonly ReplicaInit[]
}

const HEARTBEAT = { everyMs: 250, supportsMs: 60_000 } as const
/** Stands for the credential in a message about a lease. */
const LEASE = 'lease'

const init: LimitNodeInit = JSON.parse(process.argv[2] ?? '')
const links = new Map<number, Call>()
let supportedUntilMs = 0

const callOthers = (text: string): Promise<unknown> =>
  Promise.all([...links.values()].map((call) => new Promise((respond) => call(text, respond))))
const heartbeat = async (): Promise<void> => {
  await callOthers('')
  supportedUntilMs = performance.now() + HEARTBEAT.supportsMs
}
const replicas = new Map(
  init.replicas.map((one) => [
    one.name,
    new Replica(one, (version) => callOthers(`${one.name}\n${LEASE}\n${version}`)),
  ]),
)
const pipelines = new Pipelines({ ...init, isSupported: (atMs) => atMs < supportedUntilMs })

const serve = (replica: Replica, credential: string, text: string): Promise<string | undefined> =>
  pipelines.serve(replica, credential, text).catch((error: Error) => JSON.stringify({ error: error.message }))

/** Another node forwards the bytes of a request, behind the database and the credential. */
const answer = (message: string): string | Promise<string> => {
  if (message === '') return ''
  const [name = '', credential = ''] = message.split('\n', 2)
  const [replica, text] = [replicas.get(name) as Replica, message.slice(name.length + credential.length + 2)]
  if (credential !== LEASE) return serve(replica, credential, text) as Promise<string>
  replica.file.refresh()
  replica.hasLease = Number(text) === replica.file.version
  return ''
}

const dial = await listen(init.linkPorts[init.node] as number, answer)
process.send?.('listening')
await once(process, 'message')
for (const [node, port] of init.linkPorts.entries()) if (node !== init.node) links.set(node, await dial(port))
await heartbeat()
setInterval(() => void heartbeat(), HEARTBEAT.everyMs)

// The load keeps a pool of connections, and does not expect an idle one to close.
const server = createServer({ keepAliveTimeout: 0 }, (request, response) => {
  const respond = (body: string): void =>
    void response
      .writeHead(200, { 'content-type': 'application/json', 'content-length': Buffer.byteLength(body) })
      .end(body)
  const onBody = async (text: string): Promise<void> => {
    const replica = replicas.get(request.url?.split('/')[2] ?? '') as Replica
    const [credential, { name, leader }] = [request.headers.authorization ?? '', replica.init]
    const result = leader.node === init.node || replica.hasLease ? await serve(replica, credential, text) : undefined
    if (result === undefined) links.get(leader.node)?.(`${name}\n${credential}\n${text}`, respond)
    else respond(result)
  }
  let text = ''
  request.setEncoding('utf8').on('end', () => void onBody(text))
  request.on('data', (chunk: string) => {
    text += chunk
  })
})
server.listen(init.httpPort, '127.0.0.1', () => process.send?.('serving'))
