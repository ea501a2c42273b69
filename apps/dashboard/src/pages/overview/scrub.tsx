import type { DamageRepair, RequestedScrub, ScrubStatus } from '@dbcluster/client'
import type { JSX } from 'preact'
import { formatCount, formatNumber } from '../../format.js'
import { useAction } from '../../hooks.js'
import { useSession } from '../../session.js'
import { Age } from '../../ui/figures.js'
import { Card, Failure } from '../../ui/page.js'
import { Table } from '../../ui/table.js'
import { DatabaseLink, refOf } from '../names.js'

const OUTCOMES: Readonly<Record<DamageRepair['outcome'], string>> = {
  mended: 'File mended',
  replacing: 'Being replaced',
  replaced: 'Replica replaced',
  kept: 'Kept: no sound replica',
  dropped: 'Database deleted or restored',
}

/** How recently the replicas were verified, what was repaired, and a button that scrubs now. For operators. */
export const ScrubCard = ({
  status,
  onChanged,
}: {
  readonly status: ScrubStatus
  readonly onChanged: () => void
}): JSX.Element => {
  const session = useSession()
  const action = useAction()
  const { oldestAgeSeconds: age, nodes, requested, repairs } = status
  const running = requested.find(({ state }) => state === 'running')
  const shown = running ?? requested[0]
  const toggle = (): void =>
    action.run(async () => {
      const { scrub } = session.client()
      await (running ? scrub.cancel() : scrub.start())
      onChanged()
    })
  const button = (
    <button type="button" disabled={action.isRunning} onClick={toggle}>
      {running ? 'Cancel scrub' : 'Scrub now'}
    </button>
  )
  return (
    <Card title="Scrub" actions={button}>
      <Failure error={action.error} />
      <p>
        {age === null ? (
          'Not all replicas have been verified yet.'
        ) : (
          <>
            All replicas {status.silentNodes.length > 0 && 'on the nodes that answer '}are verified, the oldest{' '}
            <Age time={new Date(Date.now() - 1_000 * age).toISOString()} />.
          </>
        )}
        {nodes.every(({ intervalSeconds }) => intervalSeconds === 0) && ' The routine scrub is off.'}
        {repairs.length === 0 && ' The nodes have found no damage.'}
      </p>
      {shown && <Requested scrub={shown} />}
      {repairs.length > 0 && (
        <Table
          label="Repairs of damage"
          rows={repairs}
          keyOf={({ at, database, node, finding }) => `${at} ${database} ${node} ${finding}`}
          columns={[
            { label: 'Database', cell: ({ database }) => <DatabaseLink to={refOf(database)} /> },
            { label: 'Node', cell: ({ node }) => nodes.find(({ peerId }) => peerId === node)?.name ?? node },
            { label: 'Found', cell: ({ at }) => <Age time={at} /> },
            { label: 'Outcome', cell: ({ outcome }) => OUTCOMES[outcome] ?? outcome },
            { label: 'Finding', cell: ({ finding }) => finding },
          ]}
        />
      )}
    </Card>
  )
}

const Requested = ({ scrub }: { readonly scrub: RequestedScrub }): JSX.Element => {
  const { database = 'all databases', state, startedAt, total, missingNodes } = scrub
  const { sound, mended, damaged, differing, unverified } = scrub
  const checked = sound + mended + damaged + differing
  const others = Object.entries({ mended, damaged, differing, unverified }).filter(([, count]) => count > 0)
  return (
    <p class="dim" role="status">
      A scrub of {database} began <Age time={startedAt} />
      {state === 'cancelled' && ', and was cancelled'}: {formatNumber(checked)} of {formatCount(total, 'replica')}{' '}
      checked
      {others.map(([word, count]) => `, ${formatNumber(count)} ${word}`).join('')}.
      {missingNodes.length > 0 && ` It lacks the replicas of ${formatCount(missingNodes.length, 'node')}.`}{' '}
      {state === 'running' && <progress aria-label="Progress of the scrub" max={Math.max(1, total)} value={checked} />}
    </p>
  )
}
