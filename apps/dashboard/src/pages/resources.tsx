import type { Resource, ResourceUse, StoreRequests } from '@dbcluster/protocol/client'
import type { JSX } from 'preact'
import { formatBytes, formatNumber, UNKNOWN } from '../format.js'
import { Bar } from '../ui/figures.js'

export const RESOURCE_NAMES: Readonly<Record<Resource, string>> = {
  places: 'Places',
  ports: 'Port pairs',
  memory: 'Memory',
  processor: 'Processor',
  disk: 'Disk',
}

/** What the bucket for backups gets in 30 days. */
export const MonthlyRequests = ({
  condition,
  requests,
}: {
  readonly condition: string
  readonly requests: StoreRequests | undefined
}): JSX.Element | null => {
  if (requests === undefined) return null
  const counts = Object.entries(requests).map(([kind, count]) => `${formatNumber(count)} ${kind.toUpperCase()}`)
  return (
    <p class="dim">
      {condition}, the bucket for backups gets these requests in 30 days: {counts.join(', ')}.
    </p>
  )
}

/** `1.2 GB of 8 GB`, with a bar. */
export const Use = ({
  resource,
  use,
}: {
  readonly resource: Resource
  readonly use: Pick<ResourceUse, 'used' | 'total'> | undefined
}): JSX.Element => {
  if (use === undefined) return <span class="dim">{UNKNOWN}</span>
  const format = resource === 'memory' || resource === 'disk' ? formatBytes : formatNumber
  return (
    <div class="use">
      <span>
        {format(use.used)}{' '}
        <span class="dim">
          of {format(use.total)}
          {resource === 'processor' && (use.total === 1 ? ' core' : ' cores')}
        </span>
      </span>
      <Bar share={use.used / use.total} warns />
    </div>
  )
}
