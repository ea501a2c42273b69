import { declineReasonOf } from '@dbcluster/coordinator'
import type { MetadataRecord, Roster } from '@dbcluster/protocol'
import { expect, test } from '@jest/globals'
import { createLocalNetwork } from './support/local-network.js'

test('a program of the first release drives a coordinator by its old methods', async () => {
  const network = await createLocalNetwork({ replicationFactor: 1 })
  try {
    const { coordinator } = await network.start('NodeA')
    const [records, rosters] = [[] as MetadataRecord[], [] as Roster[]]
    coordinator.onRecordChanged((record) => records.push(record))
    coordinator.onRosterChanged((roster) => rosters.push(roster))

    expect(await coordinator.ensure('app_a')).toMatchObject({ created: true, record: { name: 'app_a' } })
    expect(await coordinator.ensure('app_a')).toMatchObject({ created: false })
    await coordinator.hibernate('app_a')
    await coordinator.remove('app_a')
    expect(coordinator.database('app_a')).toBeUndefined()
    expect(records).toContainEqual(expect.objectContaining({ name: 'app_a', deleted: true }))

    const hash = `sha256:${'0'.repeat(64)}`
    const grant = { app: 'app', scope: 'read', hash, mayCreate: false, createdAtMs: 1, createdBy: 'test' } as const
    expect(await coordinator.putKey('000000000000', grant)).toMatchObject({ grant })
    await network.start('NodeB')
    expect(rosters.at(-1)?.members).toHaveLength(2)
    expect(await coordinator.operate({ kind: 'drain', on: true })).toMatchObject({ draining: true })
    expect(declineReasonOf('PORTS_EXHAUSTED')).toBe('no_ports')
  } finally {
    await network.stop()
  }
})
