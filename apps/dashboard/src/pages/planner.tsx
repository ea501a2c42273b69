import { type CapacityPlan, type CapacityWish, LIMITS, RESOURCES } from '@dbcluster/protocol/client'
import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { formatBytes, formatCount, formatNumber } from '../format.js'
import { useResource } from '../hooks.js'
import { hrefOf } from '../routes.js'
import { Form, Snippet, TextField } from '../ui/fields.js'
import { Card, Failure, Notice, WithCode } from '../ui/page.js'
import { MonthlyRequests, RESOURCE_NAMES, Use } from './resources.js'

const MB = 1_000_000

const FIELDS = {
  databases: { label: 'Databases', placeholder: '5000', from: 1, to: LIMITS.plannedDatabases },
  awake: { label: 'Awake, in %', placeholder: 'as so far', from: 0, to: 100 },
  size: { label: 'Size, in MB', placeholder: 'as now', from: 0, to: Math.floor(LIMITS.plannedSizeBytes / MB) },
} as const
type Field = keyof typeof FIELDS

/** @throws Error with the value and the range */
const readField = (query: URLSearchParams, name: Field): number | undefined => {
  const text = query.get(name)?.trim() ?? ''
  if (text === '') return undefined
  const { label, from, to } = FIELDS[name]
  const value = (name === 'databases' ? /^\d+$/ : /^\d*\.?\d+$/).test(text) ? Number(text) : Number.NaN
  if (value >= from && value <= to) return value
  throw new Error(
    `“${label}” is ${JSON.stringify(text)}. Type a number from ${from} to ${to}, without separators or units.`,
  )
}

const wishIn = (query: URLSearchParams): CapacityWish | undefined => {
  const [databases, awake, size] = (['databases', 'awake', 'size'] as const).map((name) => readField(query, name))
  if (databases === undefined) return undefined
  return {
    databases,
    ...(awake !== undefined && { awakeShare: awake / 100 }),
    ...(size !== undefined && { sizeBytes: Math.round(size * MB) }),
  }
}

/** How many nodes does a load need? The load stands in the address. */
export const Planner = ({ query }: { readonly query: URLSearchParams }): JSX.Element => {
  const [typed, setTyped] = useState(() =>
    Object.fromEntries(Object.keys(FIELDS).map((name) => [name, query.get(name) ?? ''])),
  )
  const {
    value: plan,
    error,
    reload,
  } = useResource(
    async (session) => {
      const wish = wishIn(query)
      return wish && (await session.operate({ op: 'capacity', wish })).plan
    },
    [query.toString()],
  )
  const submit = (): void => {
    location.replace(hrefOf('capacity', typed))
    reload()
  }
  return (
    <Card title="Plan for a load">
      <Form class="toolbar fill" onSubmit={submit}>
        {Object.entries(FIELDS).map(([name, { label, placeholder }]) => (
          <TextField
            key={name}
            label={label}
            placeholder={placeholder}
            isRequired={name === 'databases'}
            value={typed[name] ?? ''}
            onChange={(text) => setTyped({ ...typed, [name]: text })}
          />
        ))}
        <button type="submit" class="primary">
          Plan
        </button>
      </Form>
      <Failure error={error} />
      {plan ? (
        <Plan plan={plan} />
      ) : (
        <p class="dim">
          The plan says how many nodes like these you need, also after the loss of one, and how to configure them.
        </p>
      )}
    </Card>
  )
}

/** No number of such nodes would do. */
const isTooSmall = ({ per_node }: CapacityPlan): boolean =>
  Object.values(per_node).some(({ used, total }) => used > total)

const Plan = ({ plan }: { readonly plan: CapacityPlan }): JSX.Element => (
  <div class="stack">
    <p role="status">
      <strong>You need {isTooSmall(plan) ? 'larger nodes' : formatCount(plan.nodes, 'node')}</strong> for{' '}
      {formatCount(plan.databases, 'database')} of {formatBytes(plan.size_bytes)},{' '}
      {formatNumber(100 * plan.awake_share)} % of them awake. The limit:{' '}
      {plan.first_limit === null ? 'the replication factor' : RESOURCE_NAMES[plan.first_limit].toLowerCase()}. Each node
      would use:
    </p>
    <dl class="uses">
      {RESOURCES.map((resource) => (
        <div key={resource}>
          <dt>{RESOURCE_NAMES[resource]}</dt>
          <dd>
            <Use resource={resource} use={plan.per_node[resource]} />
          </dd>
        </div>
      ))}
    </dl>
    <MonthlyRequests condition="If all awake databases write all the time" requests={plan.store_requests} />
    {plan.warnings.map((warning) => (
      <Notice key={warning} tone="warning">
        <WithCode text={warning} />
      </Notice>
    ))}
    <Snippet text={plan.configuration.trimEnd()} />
  </div>
)
