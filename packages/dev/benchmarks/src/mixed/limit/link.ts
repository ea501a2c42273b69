import { connect, createServer, type Server, type Socket } from 'node:net'

type Numbered<Body> = readonly [id: number, body: Body]

/** Answers the calls of other nodes. */
export const createLinkServer = <Request, Response>(
  answer: (request: Request) => Response | Promise<Response>,
): Server =>
  createServer((socket) => {
    const respond = async ([id, request]: Numbered<Request>): Promise<void> => send([id, await answer(request)])
    const send = jsonLines<Request, Response>(socket, (message) => void respond(message))
  })

/** Connects to another node. @returns a function that calls it */
export const openLink = <Request, Response>(port: number): ((request: Request) => Promise<Response>) => {
  const waiting = new Map<number, (response: Response) => void>()
  let lastId = 0
  const send = jsonLines<Response, Request>(connect(port, '127.0.0.1'), ([id, response]) => {
    waiting.get(id)?.(response)
    waiting.delete(id)
  })
  return (request) =>
    new Promise((resolve) => {
      lastId += 1
      waiting.set(lastId, resolve)
      send([lastId, request])
    })
}

/** @returns a function that sends a message. All messages of one turn of the event loop share a system call. */
const jsonLines = <In, Out>(
  socket: Socket,
  receive: (message: Numbered<In>) => void,
): ((message: Numbered<Out>) => void) => {
  let partialLine = ''
  let unsent = ''
  socket.setNoDelay().setEncoding('utf8')
  // The link breaks only when the other node has ended.
  socket.on('error', () => process.exit(1))
  socket.on('data', (text: string) => {
    const lines = (partialLine + text).split('\n')
    partialLine = lines.pop() ?? ''
    for (const line of lines) receive(JSON.parse(line))
  })
  const flush = (): void => {
    socket.write(unsent)
    unsent = ''
  }
  return (message) => {
    if (unsent === '') setImmediate(flush)
    unsent += `${JSON.stringify(message)}\n`
  }
}
