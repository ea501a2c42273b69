import {
  type CapacityBasis,
  type CapacityResult,
  type NodeCapacity,
  RESOURCES,
  type Resource,
} from '@dbcluster/protocol/client'
import type { JSX } from 'preact'
import { asSentence, formatBytes, formatNumber, formatTime } from '../format.js'
import { useResource } from '../hooks.js'
import { Badge } from '../ui/figures.js'
import { Icon } from '../ui/icons.js'
import { Card, Loaded, Notice, Page, SilentNodes, WithCode } from '../ui/page.js'
import { Table } from '../ui/table.js'
import { Planner } from './planner.js'
import { MonthlyRequests, RESOURCE_NAMES, Use } from './resources.js'

const EVERY_MS = 5_000

/** How much more fits? */
export const CapacityPage = ({ query }: { readonly query: URLSearchParams }): JSX.Element => {
  const capacity = useResource((session) => session.operate({ op: 'capacity' }), [], EVERY_MS)
  return (
    <Page title="Capacity">
      <Loaded resource={capacity}>
        {(value) => (
          <>
            <Summary capacity={value} />
            <div class="columns even">
              <Limits capacity={value} />
              <Planner query={query} />
            </div>
            <PerNode nodes={value.nodes} />
            <details>
              <summary>What this is computed from</summary>
              <Basis basis={value.basis} />
            </details>
          </>
        )}
      </Loaded>
    </Page>
  )
}

const Summary = ({ capacity }: { readonly capacity: CapacityResult }): JSX.Element => {
  const { summary, network, node_loss, zone_loss, wakes, store_requests, silent_nodes } = capacity
  const tone = network.fits > 0 ? 'good' : 'warning'
  return (
    <>
      <div class={`verdict ${tone}`}>
        <Icon name={tone} />
        <div>
          <p>{asSentence(summary)}</p>
          <span class="dim">
            {network.disk_full_at === null
              ? 'No growth that would fill a disk has been measured.'
              : `At the present growth, the first disk is full around ${formatTime(network.disk_full_at).replace(/,.*/, '')}.`}
          </span>
        </div>
      </div>
      <Notice tone={node_loss.fits ? 'good' : 'warning'}>
        <WithCode text={asSentence(node_loss.summary)} />
      </Notice>
      {zone_loss && <Notice tone={zone_loss.survives ? 'good' : 'warning'}>{zone_loss.summary}</Notice>}
      {wakes && <Notice tone={wakes.fits ? 'good' : 'warning'}>{wakes.summary}</Notice>}
      <MonthlyRequests condition="At the rate of the last day" requests={store_requests} />
      <SilentNodes nodes={silent_nodes} />
    </>
  )
}

const formatFits = (fits: number | null): string => (fits === null ? 'no limit' : formatNumber(fits))

const Limits = ({ capacity: { network } }: { readonly capacity: CapacityResult }): JSX.Element => (
  <Card title="The network">
    <Table<Resource>
      label="Resources of the network"
      rows={RESOURCES}
      columns={[
        {
          label: 'Resource',
          cell: (resource) => (
            <span class="badges">
              {RESOURCE_NAMES[resource]} {resource === network.first_limit && <Badge tone="waiting">ends first</Badge>}
            </span>
          ),
        },
        { label: 'Used', cell: (resource) => <Use resource={resource} use={network.resources[resource]} /> },
        { label: 'More databases', kind: 'number', cell: (resource) => formatFits(network.resources[resource].fits) },
      ]}
    />
  </Card>
)

const PerNode = ({ nodes }: { readonly nodes: readonly NodeCapacity[] }): JSX.Element => (
  <Card title="Each node">
    <Table
      label="Resources of each node"
      rows={nodes.toSorted((a, b) => a.name.localeCompare(b.name, 'en', { numeric: true }))}
      keyOf={({ peer_id }) => peer_id}
      columns={[
        { label: 'Node', cell: ({ name }) => <strong>{name}</strong> },
        {
          label: 'Awake',
          kind: 'number',
          cell: ({ awake, max_awake }) =>
            `${formatNumber(awake)}${max_awake === undefined ? '' : ` of ${formatNumber(max_awake)}`}`,
        },
        ...RESOURCES.map((resource) => ({
          label: RESOURCE_NAMES[resource],
          cell: ({ resources }: NodeCapacity) => <Use resource={resource} use={resources[resource]} />,
        })),
        {
          label: 'More replicas',
          kind: 'number',
          cell: ({ fits, first_limit }) => (
            <>
              {formatNumber(fits)}
              <small>by {RESOURCE_NAMES[first_limit].toLowerCase()}</small>
            </>
          ),
        },
      ]}
    />
  </Card>
)

const formatBasis = ({ value, unit }: CapacityBasis): string =>
  unit === 'bytes' ? formatBytes(value) : `${formatNumber(100 * value)} %${unit === 'cores' ? ' of a core' : ''}`

const Basis = ({ basis }: { readonly basis: readonly CapacityBasis[] }): JSX.Element => (
  <div class="card flush">
    <Table
      label="Figures of the calculation"
      rows={basis}
      columns={[
        { label: 'Figure', kind: 'grow', cell: ({ name }) => asSentence(name).slice(0, -1) },
        { label: 'Value', kind: 'number', cell: formatBasis },
        {
          label: 'Source',
          cell: ({ measured }) => (measured ? 'measured here' : <span class="dim">default, not measured yet</span>),
        },
      ]}
    />
  </div>
)
