/** VoltAgent keeps conversations, workflows, traces and vectors. Each start repeats its migrations. */
import { compare } from './compare.js'

// Outside production, the import downloads a list of models.
process.env.NODE_ENV = 'production'
const { LibSQLMemoryAdapter, LibSQLObservabilityAdapter, LibSQLVectorAdapter } = await import('@voltagent/libsql')

const userId = 'ann'
const at = (second) => new Date(Date.UTC(2020, 0, 1, 0, 0, second))

await compare(async (config, see) => {
  const first = new LibSQLMemoryAdapter(config)
  for (const id of ['a', 'b']) {
    await first.createConversation({ id, resourceId: 'agent', userId, title: id, metadata: {} })
    for (const role of ['user', 'assistant'])
      await first.addMessages([{ id: role, role, parts: [{ type: 'text', text: `Hello from ${role}` }] }], userId, id)
  }
  await first.close()

  const memory = new LibSQLMemoryAdapter(config)
  see('messages', await memory.getMessages(userId, 'a', { roles: ['user'], limit: 5 }))
  see('renamed', await memory.updateConversation('a', { title: 'Greetings' }))
  await memory.setWorkingMemory({ userId, scope: 'user', content: 'Likes pears' })
  see('remembered', await memory.getWorkingMemory({ userId, scope: 'user' }))
  await memory.deleteConversation('b')
  see('conversations', await memory.queryConversations({ userId, limit: 5 }))
  const run = { id: 'run', workflowId: 'order', workflowName: 'Order', createdAt: at(0), updatedAt: at(0) }
  await memory.setWorkflowState('run', { ...run, status: 'running', metadata: { shop: 7 } })
  await memory.updateWorkflowState('run', { status: 'suspended' })
  see('workflows', [
    await memory.getSuspendedWorkflowStates('order'),
    await memory.queryWorkflowRuns({ metadata: { shop: 7 } }),
  ])
  await memory.close()

  const traces = new LibSQLObservabilityAdapter(config)
  for (const second of [1, 2, 3]) {
    const span = {
      traceId: `trace-${second % 2}`,
      spanId: `span-${second}`,
      name: 'step',
      kind: 0,
      status: { code: 1 },
    }
    await traces.addSpan({ ...span, startTime: at(second).toISOString(), attributes: { 'entity.id': 'a' }, events: [] })
  }
  await traces.updateSpan('span-1', { endTime: at(4).toISOString(), duration: 2.5 })
  see('traces', [await traces.getTrace('trace-1'), await traces.listTraces(), await traces.getStats()])
  see('pruned', await traces.deleteOldSpans(at(3).getTime()))
  await traces.close()

  const vectors = new LibSQLVectorAdapter(config)
  await vectors.storeBatch([0, 1, 2].map((n) => ({ id: `v${n}`, vector: [1, n, 0], metadata: { odd: n === 1 } })))
  await vectors.delete('v0')
  see('nearest', [await vectors.search([1, 2, 0], { limit: 2 }), await vectors.getStats()])
  await vectors.close()
})
