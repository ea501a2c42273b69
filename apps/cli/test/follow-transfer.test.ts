import type { Operation, TransferStatus } from '@dbcluster/protocol'
import { expect, test } from '@jest/globals'
import { followJob } from '../src/connection/follow-job.js'
import type { AskNetwork } from '../src/connection/key-connection.js'

const copying: TransferStatus = { transfer: 't1', phase: 'copying', bytes: null }

/** A node that answers with one status after the other. */
const nodeWith = (statuses: readonly TransferStatus[]) => {
  const asked: Operation['op'][] = []
  const left = [...statuses]
  const ask = (async ({ op }: Operation) => {
    asked.push(op)
    return op === 'transfer' ? (left.shift() ?? copying) : op === 'backup' ? copying : { ended: true }
  }) as unknown as AskNetwork
  return { ask, asked }
}

test('work is followed until it is done, and its files are deleted', async () => {
  const { ask, asked } = nodeWith([
    { ...copying, phase: 'storing', bytes: 7 },
    { ...copying, phase: 'done' },
  ])
  const phases: string[] = []
  const onProgress = ({ phase }: TransferStatus): void => void phases.push(phase)
  expect((await followJob({ op: 'backup', database: 'shop' }, { ask, app: 'demo', onProgress })).phase).toBe('done')
  expect(phases).toEqual(['copying', 'storing'])
  expect(asked).toEqual(['backup', 'transfer', 'transfer', 'endTransfer'])
})

test('Ctrl+C ends the work on the node', async () => {
  const { ask, asked } = nodeWith([])
  const onProgress = (): void => void process.emit('SIGINT')
  const following = followJob({ op: 'backup', database: 'shop' }, { ask, app: 'demo', onProgress })
  await expect(following).rejects.toMatchObject({ code: 'CANCELLED' })
  expect(asked.at(-1)).toBe('endTransfer')
})
