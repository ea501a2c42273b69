import type { NodeStatus, RepairProgress } from '@dbcluster/client'
import type { NodeCapacity } from '@dbcluster/protocol/client'
import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { formatCount, formatNumber, UNKNOWN } from '../format.js'
import { LIVE_MS, useAction, useResource } from '../hooks.js'
import { useSession } from '../session.js'
import { FormDialog } from '../ui/dialog.js'
import { Age } from '../ui/figures.js'
import { Failure, Loaded, Notice, Page, WithCode } from '../ui/page.js'
import { type Column, Table } from '../ui/table.js'
import { toast } from '../ui/toasts.js'
import { inOrder, NodeBadge, nodeName } from './names.js'
import { RESOURCE_NAMES, Use } from './resources.js'

const RESOURCES_EVERY_MS = 5_000

/** Which machine is in trouble? */
export const NodesPage = (): JSX.Element => {
  const session = useSession()
  const status = useResource((given) => given.call<'networkStatus'>({ op: 'networkStatus' }), [], LIVE_MS)
  const capacity = useResource((given) => given.operate({ op: 'capacity' }), [], RESOURCES_EVERY_MS)
  const [asked, setAsked] = useState<{ readonly node: NodeStatus; readonly to: 'drain' | 'forget' } | undefined>(
    undefined,
  )
  const undoing = useAction()
  const close = (): void => {
    setAsked(undefined)
    status.reload()
  }
  const undo = (node: NodeStatus): void =>
    undoing.run(async () => {
      await session.operate({ op: 'drainNode', peerId: node.peerId, on: false })
      toast(`${nameOf(node)} takes replicas again`)
      status.reload()
    })
  const measured = (node: NodeStatus): NodeCapacity | undefined =>
    capacity.value?.nodes.find(({ peer_id }) => peer_id === node.peerId)
  const button = (node: NodeStatus): JSX.Element => {
    const [text, onClick] =
      node.health === 'unhealthy'
        ? ['Forget', () => setAsked({ node, to: 'forget' })]
        : node.draining
          ? ['Undo drain', () => undo(node)]
          : ['Drain', () => setAsked({ node, to: 'drain' })]
    return (
      <button type="button" aria-label={`${text} ${nameOf(node)}`} onClick={onClick}>
        {text}
      </button>
    )
  }
  return (
    <Page title="Nodes">
      <Failure error={undoing.error ?? (status.error === undefined ? capacity.error : undefined)} />
      <Loaded resource={status}>
        {({ nodes, waiting, repairs }) => (
          <>
            {waiting && (
              <Notice tone="warning">
                <strong>This node does not serve yet: {waiting.reason}</strong>
                <p>
                  <WithCode text={waiting.advice} />
                </p>
              </Notice>
            )}
            {repairs && <Repairs progress={repairs} />}
            <div class="card flush">
              <Table
                label="Nodes"
                rows={inOrder(nodes)}
                keyOf={({ peerId }) => peerId}
                columns={[...columnsWith(measured), { label: 'Actions', kind: 'bare number last', cell: button }]}
              />
            </div>
          </>
        )}
      </Loaded>
      {asked?.to === 'drain' && <DrainDialog node={asked.node} onClose={close} />}
      {asked?.to === 'forget' && <ForgetDialog node={asked.node} onClose={close} />}
    </Page>
  )
}

const Repairs = ({
  progress: { done, running, waiting, stuck, reason },
}: {
  readonly progress: RepairProgress
}): JSX.Element => (
  <Notice tone={running + waiting + stuck === 0 ? 'good' : 'warning'}>
    <strong>
      Repairs: {formatNumber(done)} done, {formatNumber(running)} running, {formatNumber(waiting)} waiting
    </strong>
    {stuck > 0 && (
      <p>
        {formatCount(stuck, 'database')} cannot be repaired now: {reason}
      </p>
    )}
  </Notice>
)

const nameOf = (node: NodeStatus): string => nodeName(node.peerId, [node])

const columnsWith = (measured: (node: NodeStatus) => NodeCapacity | undefined): readonly Column<NodeStatus>[] => [
  {
    label: 'Node',
    cell: (node) => (
      <>
        <strong title={node.peerId}>{nameOf(node)}</strong>
        <small>{node.zone === undefined ? node.address : `${node.address}, zone ${node.zone}`}</small>
      </>
    ),
  },
  {
    label: 'Health',
    cell: (node) => (
      <>
        <NodeBadge node={node} />
        {node.diskLow && <small>disk nearly full</small>}
        {node.health === 'healthy' && node.balancer && (
          <small>{node.balancer === 'off' ? 'balancer off' : 'balancing'}</small>
        )}
        {node.health !== 'healthy' && node.lastSeen !== null && (
          <small>
            seen <Age time={node.lastSeen} />
          </small>
        )}
      </>
    ),
  },
  {
    label: 'Replicas',
    kind: 'number',
    cell: (node) => {
      const { replicas = node.databases, awake = node.awake } = measured(node) ?? {}
      const places = node.maxAwake === undefined ? '' : ` of ${formatNumber(node.maxAwake)}`
      return (
        <>
          {formatNumber(replicas)} <span class="dim">of {formatNumber(node.maxDatabases)}</span>
          {awake !== undefined && (
            <small>
              {formatNumber(awake)}
              {places} awake
            </small>
          )}
        </>
      )
    },
  },
  ...(['processor', 'memory', 'disk'] as const).map((resource) => ({
    label: RESOURCE_NAMES[resource],
    cell: (node: NodeStatus) => <Use resource={resource} use={measured(node)?.resources[resource]} />,
  })),
  {
    label: 'Version',
    cell: (node) => (
      <>
        {node.version ?? UNKNOWN}
        <small>rqlite {node.rqliteVersion || UNKNOWN}</small>
      </>
    ),
  },
]

interface NodeDialogProps {
  readonly node: NodeStatus
  readonly onClose: () => void
}

const DrainDialog = ({ node, onClose }: NodeDialogProps): JSX.Element => {
  const session = useSession()
  const drain = async (): Promise<void> => {
    const { databases } = await session.operate({ op: 'drainNode', peerId: node.peerId, on: true })
    toast(`${nameOf(node)} is being drained: ${formatCount(databases, 'replica')} to move`)
    onClose()
  }
  return (
    <FormDialog title={`Drain ${nameOf(node)}`} verb="Drain" work={drain} onClose={onClose}>
      <p>
        Its replicas move to other nodes while their databases keep working, and it takes no new ones. A replica moves
        only if a node without one of that database has room.
      </p>
      <p>
        When it has no replicas, it deletes its quarantine, and you can stop it for good. You can undo the drain at any
        time.
      </p>
    </FormDialog>
  )
}

const ForgetDialog = ({ node, onClose }: NodeDialogProps): JSX.Element => {
  const session = useSession()
  const forget = async (): Promise<void> => {
    const { members } = await session.operate({ op: 'forgetNode', peerId: node.peerId })
    toast(`${nameOf(node)} is forgotten; the network has ${formatCount(members, 'node')}`)
    onClose()
  }
  return (
    <FormDialog title={`Forget ${nameOf(node)}`} verb="Forget" confirm={nameOf(node)} work={forget} onClose={onClose}>
      <p>The node leaves the network, and no longer counts for its majority. Do this only if it will not come back.</p>
      <p>Then wipe its disk: it has keys, and may have rows that no erasure reaches from now on.</p>
    </FormDialog>
  )
}
