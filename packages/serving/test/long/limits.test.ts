import { type ChildProcess, fork } from 'node:child_process'
import { once } from 'node:events'
import { afterAll, expect, test } from '@jest/globals'
import { ROWS, type Row } from '../support/limit-rows.js'
import type { Command } from '../support/measured-node.js'
import { type Cost, slowness } from '../support/processor-time.js'

/*
 * Requests and schemas at a tenth of each limit, at the limit, and just past it. The node has a process of its own, whose heap is capped.
 * A request that needs more ends that process.
 */

const HEAP_MIB = 256
const HELD_MAX_MS = 250
const REFUSAL_MAX_MS = 2_000
/** Ten times the size may cost this many times as much. A cost that grew with the square would take 100. */
const GROWTH_MAX = 30
/** A shorter time is too inexact to be multiplied. */
const MEASURABLE_MS = 50
const TRIES = 3

let node: ChildProcess | undefined

const answerOf = (child: ChildProcess): Promise<unknown> =>
  new Promise((resolve, reject) => {
    const onExit = (): void => reject(new Error(`the node has ended: ${child.signalCode ?? child.exitCode}`))
    child.once('exit', onExit).once('message', (message) => {
      child.off('exit', onExit)
      resolve(message)
    })
  })

const send = async (command: Command): Promise<unknown> => {
  if (node?.connected !== true) {
    const loader = new URL('../support/run-sources.mjs', import.meta.url)
    const execArgv = [
      `--max-old-space-size=${HEAP_MIB}`,
      '--expose-gc',
      '--conditions=@dbcluster/source',
      `--import=${loader}`,
    ]
    node = fork(new URL('../support/measured-node.ts', import.meta.url), { execArgv })
    await answerOf(node)
  }
  node.send(command)
  return answerOf(node)
}

afterAll(async () => {
  if (node?.connected !== true) return
  await send({ type: 'stop' })
  node.disconnect()
  await once(node, 'exit')
})

type Measured = Cost & { readonly code: string }

/** Sends one request. @returns its cost, and the code of its first error or `ok` */
const runOnce = async ({ opening, request, schema, stored, isRemote }: Row, size: number): Promise<Measured> => {
  const [path, body] = request(size)
  const url = await send({ type: 'prepare', schema: schema?.(size), stored: stored?.(size), isRemote })
  const post = async (text: string): Promise<string> => {
    const headers = { 'content-type': 'application/json', 'x-api-key': 'any-key' }
    return (await fetch(`${url}${path}`, { method: 'POST', headers, body: text })).text()
  }
  // The first request of a route compiles its validators.
  await post('{}')
  await send({ type: 'begin' })
  let response = ''
  for (const [, text] of [...(opening?.(size) ?? []), [path, body]]) {
    response = await post(text.replace('BATON', /"baton":"([^"]*)"/.exec(response)?.[1] ?? ''))
  }

  const cost = (await send({ type: 'end' })) as Cost
  return { ...cost, code: /"code":"(\w+)"/.exec(response)?.[1] ?? 'ok' }
}

/**
 * Code that is not optimized yet, a full collection of garbage, and a slow host only add time. So a long hold is measured again.
 * If it stays long, it counts as it would on a host of the usual speed.
 */
const run = async (row: Row, size: number): Promise<Measured> => {
  for (let tries = 1; ; tries++) {
    const measured = await runOnce(row, size)
    if (measured.heldMs < HELD_MAX_MS) return measured
    if (tries === TRIES) return { ...measured, heldMs: measured.heldMs / slowness() }
  }
}

test.each(Object.entries(ROWS))('%s', async (_, row) => {
  const { limit, within = 'ok', early = within, past } = row
  const [tenth, full] = [await run(row, Math.floor(limit / 10)), await run(row, limit)]
  const beyond = past === undefined ? undefined : await run(row, limit + 1)
  expect([tenth.code, full.code, beyond?.code]).toEqual([early, within, past])
  expect(full.totalMs).toBeLessThan(GROWTH_MAX * Math.max(tenth.totalMs, MEASURABLE_MS))
  for (const { code, heldMs, totalMs } of [tenth, full, beyond ?? full]) {
    expect(heldMs).toBeLessThan(HELD_MAX_MS)
    if (code !== 'ok' && !(row.failsEach && code === within)) expect(totalMs).toBeLessThan(REFUSAL_MAX_MS)
  }
})
