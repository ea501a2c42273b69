import { decodeMessage, encodeMessage } from '@dbcluster/protocol'
import { expect, test } from '@jest/globals'
import { createQueryGates, createQueryService, DEFAULT_ADMISSION_LIMITS, DEFAULT_QUERY_LIMITS } from '../src/index.js'
import { CREDENTIAL, createWorld } from './support/world.js'

test('the factories and defaults of the first release make a service that answers', async () => {
  const { components } = createWorld()
  const gates = createQueryGates(components.replicas)
  const limits = { limits: DEFAULT_QUERY_LIMITS, admission: DEFAULT_ADMISSION_LIMITS }
  const service = createQueryService({ ...components, ...limits, gates })
  const payload = encodeMessage({
    requestId: 'r',
    timeoutMs: 60_000,
    credential: CREDENTIAL,
    operation: { op: 'list' },
  })
  const answer = await service.handleClient({ from: 'app', payload, signal: new AbortController().signal })
  expect(decodeMessage(answer)).toMatchObject({ ok: true })

  gates.enter('app_users')
  expect(service.activity('app_users')).toMatchObject({ inFlight: 1, idleMs: 0 })
})
