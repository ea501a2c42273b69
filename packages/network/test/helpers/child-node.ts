// A node in a process of its own. Prints `{peerId, multiaddrs}` once started; echoes requests on `/test/echo/1`, except `hang`.
// It answers `memory` with the bytes that it holds after a garbage collection.
import { createNetwork } from '../../src/index.js'
import { createTestLogger, MEMBER_KEY, NETWORK_KEY, string, text } from './hosts.js'

const heldBytes = (): number => {
  // V8 frees buffers in the background. The second collection waits for that.
  for (let times = 0; times < 2; times += 1) globalThis.gc?.()
  const { heapUsed, external } = process.memoryUsage()
  return heapUsed + external
}

const [listenAddress = '/ip4/127.0.0.1/tcp/0', identity = '', guestMaxBytes] = process.argv.slice(2)
const network = createNetwork({
  mode: 'node',
  networkKey: NETWORK_KEY,
  memberKeys: [MEMBER_KEY],
  listenAddresses: [listenAddress],
  bootstrapPeers: [],
  ...(guestMaxBytes === undefined ? {} : { guestMaxBytes: Number(guestMaxBytes) }),
  ...(identity === '' ? {} : { privateKey: new Uint8Array(Buffer.from(identity, 'hex')) }),
})({ logger: createTestLogger() })
network.handle(
  '/test/echo/1',
  async ({ payload }) => {
    if (string(payload) === 'memory') return text(String(heldBytes()))
    return string(payload) === 'hang' ? new Promise<never>(() => undefined) : payload
  },
  { audience: 'everyone' },
)
await network.start()
process.stdout.write(`${JSON.stringify({ peerId: network.peerId, multiaddrs: network.multiaddrs() })}\n`)
