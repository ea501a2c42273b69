import { once } from 'node:events'
import { Duplex, PassThrough } from 'node:stream'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { DbClusterError } from '@dbcluster/protocol'
import { afterEach, describe, expect, it, jest } from '@jest/globals'
import { BatchStream, Channel, Child, type Handlers, type NoMethods, streamPort } from '../src/index.js'

interface Methods {
  echo(value: unknown): unknown
  run(): unknown
}

/** Two connected channels. `writes` has what the first one wrote. */
const connect = (handlers: Partial<Handlers<Methods>> = {}) => {
  const writes: Buffer[] = []
  const end = (other: () => Duplex, log: Buffer[]): Duplex =>
    new Duplex({
      read: () => undefined,
      write: (chunk: Buffer, _, done) => {
        log.push(chunk)
        setImmediate(() => other().push(chunk))
        done()
      },
    })
  const left: Duplex = end(() => right, writes)
  const right: Duplex = end(() => left, [])
  const open = (stream: Duplex) =>
    new Channel<Methods, Methods>(streamPort(stream), { echo: (value) => value, run: () => undefined, ...handlers })
  return { first: open(left), second: open(right), left, right, writes }
}

/** A handler that never responds. */
const hanging = () => {
  const events = new PassThrough()
  const run: Handlers<Methods>['run'] = (_, request) => {
    request.onCancel = () => events.emit('cancelled')
    events.emit('started')
    return new Promise(() => undefined)
  }
  return { run, started: once(events, 'started'), cancelled: once(events, 'cancelled') }
}

describe('a channel', () => {
  it('answers requests in both directions', async () => {
    const { first, second } = connect({ run: async () => 'later' })
    const responses = [first.request('run', undefined), first.request('echo', 1), second.request('echo', 2)]
    expect(await Promise.all(responses)).toEqual(['later', 1, 2])
  })

  it.each<[string, unknown]>([
    ['text', 'a"\n\0é😀\ud800'],
    ['long text', 'é'.repeat(100_000)],
    ['-0', -0],
    ['infinity', Number.NEGATIVE_INFINITY],
    ['NaN', Number.NaN],
    ['a bigint', 2n ** 63n],
    ['undefined', undefined],
    ['null', null],
  ])('keeps %s exactly', async (_, value) => {
    const { first } = connect()
    const [nested] = (await first.request('echo', [{ items: [value] }])) as [{ items: unknown[] }]
    expect(nested.items[0]).toBe(value)
  })

  it('keeps bytes, dates and a value that contains itself', async () => {
    const { first } = connect()
    const circle: Record<string, unknown> = {}
    circle.self = circle
    expect([...((await first.request('echo', Uint8Array.of(1, 2))) as Uint8Array)]).toEqual([1, 2])
    expect(((await first.request('echo', new Date(5))) as Date).getTime()).toBe(5)
    const copy = (await first.request('echo', circle)) as typeof circle
    expect(copy.self).toBe(copy)
  })

  it('sends the messages of one turn with one write, in order', async () => {
    const seen: unknown[] = []
    const { first, writes } = connect({ echo: (value) => seen.push(value) })
    first.notify('echo', 1)
    await Promise.resolve()
    first.notify('echo', 2)
    await first.request('echo', 3)
    expect([seen, writes.length]).toEqual([[1, 2, 3], 1])
  })

  it('keeps the code and the details of an error', async () => {
    const { first } = connect({
      run: () => Promise.reject(new DbClusterError('DISK_FULL', 'full', { details: { freeBytes: 1 } })),
      echo: () => {
        throw new Error('broken')
      },
    })
    await expect(first.request('run', undefined)).rejects.toMatchObject({
      code: 'DISK_FULL',
      details: { freeBytes: 1 },
    })
    await expect(first.request('echo', 1)).rejects.toMatchObject({ code: 'INTERNAL', message: 'broken' })
  })

  it('fails only the request whose argument or result cannot be encoded', async () => {
    const { first } = connect({ run: () => () => 1 })
    const responses = [first.request('echo', () => 1), first.request('run', undefined), first.request('echo', 1)]
    const failed = { reason: { code: 'INTERNAL' } }
    expect(await Promise.allSettled(responses)).toMatchObject([failed, failed, { value: 1 }])
  })

  it('cancels a request on both sides', async () => {
    const { run, started, cancelled } = hanging()
    const { first } = connect({ run })
    const controller = new AbortController()
    const response = first.request('run', undefined, controller.signal)
    await started
    controller.abort()
    expect(await response).toBeUndefined()
    await cancelled
    expect(await first.request('echo', 1, controller.signal)).toBeUndefined()
  })

  it('ends open requests on both sides when the connection ends', async () => {
    const { run, started, cancelled } = hanging()
    const { first, left, right } = connect({ run })
    const response = first.request('run', undefined)
    await started
    left.destroy()
    right.destroy(new Error('reset'))
    await Promise.all([cancelled, first.closed])
    expect([await response, await first.request('echo', 1)]).toEqual([undefined, undefined])
  })
})

it.each([1, 3, 1_000])('a batch stream reads batches that arrive in chunks of %d bytes', async (size) => {
  const [sent, received] = [new PassThrough(), new PassThrough()]
  const batches: unknown[] = []
  const sender = new BatchStream(sent.pause(), () => undefined)
  new BatchStream(received, (batch) => batches.push([...batch]))
  sent.removeAllListeners('data')
  for (const batch of [['é'], [1n], []]) sender.send(batch)
  const bytes: Buffer = sent.read()
  for (let at = 0; at < bytes.length; at += size) received.write(bytes.subarray(at, at + size))
  await nextTurn()
  expect(batches).toEqual([['é'], [1n], []])
})

describe('a child', () => {
  const start = (script: string) =>
    new Child<Methods, NoMethods>({ kind: 'worker', nodeOptions: ['-e'], program: script }, {})
  afterEach(() => void jest.useRealTimers())

  it('reports its exit, and ends open requests', async () => {
    const child = start('process.exit(3)')
    expect(await child.channel.request('run', undefined)).toBeUndefined()
    expect(await child.exited).toEqual({ code: 3, signal: null, isOutOfMemory: false })
  })

  it('that the system refuses to start ends like any other', async () => {
    // Node.js throws this error, like the lack of memory, instead of reporting it as an event.
    const child = start('x'.repeat(2 ** 22))
    child.kill()
    expect(await child.channel.request('run', undefined)).toBeUndefined()
    expect(await child.exited).toMatchObject({ code: null, signal: null, startError: 'spawn E2BIG' })
  })

  it('outlasts its limit while it gets no processor, but not for ever', async () => {
    const child = start('for (;;);')
    process.kill(child.pid ?? 0, 'SIGSTOP')
    const kill = jest.spyOn(child, 'kill')
    jest.useFakeTimers({ doNotFake: ['setImmediate', 'nextTick'] })
    void child.killUnless(child.exited, 200)
    jest.advanceTimersByTime(20_000)
    const killsSoFar = kill.mock.calls.length
    jest.advanceTimersByTime(20_000)
    expect([killsSoFar, await child.exited]).toMatchObject([0, { signal: 'SIGKILL' }])
  })

  it('is killed at a limit of processor time, and the request ends only after the exit', async () => {
    const child = start("require('fs').closeSync(3); for (;;);")
    expect(await child.killUnless(child.channel.request('run', undefined), 200)).toBeUndefined()
    expect(() => process.kill(child.pid ?? 0, 0)).toThrow('ESRCH')
    expect(await child.exited).toMatchObject({ signal: 'SIGKILL' })
  })
})
