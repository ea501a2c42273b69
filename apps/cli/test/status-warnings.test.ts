import type { NetworkStatus } from '@dbcluster/protocol'
import { expect, test } from '@jest/globals'
import { describeStatus } from '../src/commands/status.js'

test('the status of a healthy network shows its warnings', () => {
  const overview = { summary: 'Healthy', problems: [], warnings: ['Set `audience`.'] }
  const network = { nodes: [] } as unknown as NetworkStatus
  expect(describeStatus(overview, network, 0)).toBe('Healthy.\n\nWARNING: Set `audience`.')
})
