import type { DatabaseStatusResult, ReplicaStatus } from '@dbcluster/client'
import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { formatBytes, formatMs, formatNumber, formatTime } from '../../format.js'
import { LIVE_MS, useResource } from '../../hooks.js'
import type { DatabaseRef } from '../../routes.js'
import { Segments, Snippet } from '../../ui/fields.js'
import { Age, Badge, Stats, type Tone } from '../../ui/figures.js'
import { Card, Loaded } from '../../ui/page.js'
import { Table } from '../../ui/table.js'
import { nodeName } from '../names.js'
import { TokenDialog } from './create-token.js'
import { MoveButton } from './move.js'
import { open } from './open.js'
import { SettingsCard } from './settings.js'

/** How to connect, and then usage, settings and replicas. */
export const About = ({
  of,
  status,
}: {
  readonly of: DatabaseRef
  readonly status: DatabaseStatusResult
}): JSX.Element => (
  <>
    <Connect of={of} />
    <Usage of={of} />
    <SettingsCard of={of} settings={status.settings} limitBytes={status.sizeLimitBytes} />
    <Replicas of={of} status={status} />
  </>
)

const Usage = ({ of }: { readonly of: DatabaseRef }): JSX.Element => {
  const usage = useResource(async (session, signal) => (await open(session, of)).usage({ signal }), [of], LIVE_MS)
  return (
    <Card title="Usage" actions={usage.value && <span class="dim">since {formatTime(usage.value.since)}</span>}>
      <Loaded resource={usage.value === undefined ? usage : { ...usage, error: undefined }}>
        {(counts) => (
          <Stats
            of={{
              Reads: formatNumber(counts.reads),
              Writes: formatNumber(counts.writes),
              Errors: formatNumber(counts.errors),
              'Rows returned': formatNumber(counts.rowsReturned),
              'Rows changed': formatNumber(counts.rowsChanged),
              'Time in queries': formatMs(counts.timeMs),
              'Time awake': formatMs(counts.secondsAwake * 1_000),
              Wakes: formatNumber(counts.wakes),
            }}
          />
        )}
      </Loaded>
    </Card>
  )
}

const REPLICA_STATES: Readonly<Record<string, readonly [Tone, string]>> = {
  active: ['awake', 'Awake'],
  stopped: ['asleep', 'Asleep'],
  starting: ['waiting', 'Starting'],
  unreachable: ['critical', 'Node does not answer'],
}

const ReplicaBadge = ({ status, writeStuck, damage, differs }: ReplicaStatus): JSX.Element => {
  if (damage !== undefined) return <Badge tone="critical">Damaged</Badge>
  if (differs) return <Badge tone="critical">Differs</Badge>
  if (writeStuck) return <Badge tone="critical">Stuck in a write</Badge>
  const [tone, text] = REPLICA_STATES[status] ?? ['critical', status]
  return <Badge tone={tone}>{text}</Badge>
}

const Replicas = ({ of, status }: { readonly of: DatabaseRef; readonly status: DatabaseStatusResult }): JSX.Element => {
  const peers = status.replicas.map(({ peerId }) => peerId)
  const nodes = useResource((session, signal) => session.client().network.status({ signal }), peers).value?.nodes
  const rows = status.replicas.map((replica) => ({
    ...replica,
    name: nodeName(replica.peerId, nodes),
    zone: nodes?.find(({ peerId }) => peerId === replica.peerId)?.zone,
  }))
  return (
    <Card title="Replicas" actions={<span class="dim">{status.summary}</span>}>
      <p>
        {status.awakeBecause !== null && `Why it is awake: ${status.awakeBecause}.`}
        {status.status === 'hibernating' &&
          'It sleeps, and has no process. Reads come from its files; the next write wakes it.'}
        {status.moving &&
          ` A replica is moving from ${nodeName(status.moving.from, nodes)} to ${nodeName(status.moving.to, nodes)}.`}
      </p>
      {rows.map(
        ({ name, pageLog: log }) =>
          log && (
            <p key={name}>
              Embedded replicas sync from {name}, last at {formatTime(log.lastSync)}. Their log of pages takes{' '}
              {formatBytes(log.sizeBytes)}.
            </p>
          ),
      )}
      <Table
        label="Replicas"
        rows={rows.toSorted((a, b) => a.name.localeCompare(b.name, 'en', { numeric: true }))}
        keyOf={({ peerId }) => peerId}
        columns={[
          {
            label: 'Node',
            cell: ({ name, zone }) => (
              <>
                <strong>{name}</strong>
                {zone && <small>{zone}</small>}
              </>
            ),
          },
          { label: 'Status', cell: (replica) => <ReplicaBadge {...replica} /> },
          {
            label: 'Role',
            kind: 'grow',
            cell: (replica) =>
              replica.status === 'active' &&
              !replica.writeStuck &&
              (replica.leader ? 'leader' : <span class="dim">follower</span>),
          },
          { label: 'On disk', kind: 'number', cell: ({ sizeBytes }) => formatBytes(sizeBytes) },
          { label: 'Last query', kind: 'number wide', cell: ({ lastQuery }) => <Age time={lastQuery} /> },
          {
            label: 'Actions',
            kind: 'bare number last',
            cell: ({ peerId }) => <MoveButton of={of} status={status} from={peerId} nodes={nodes ?? []} />,
          },
        ]}
      />
    </Card>
  )
}

/** The credential is never in them: they get pasted into chats and commits. */
const SNIPPETS = {
  curl: (url: string, name: string): string => `curl ${url}/v1/database/query \\
  -H "X-API-Key: $DBCLUSTER_API_KEY" -H 'Content-Type: application/json' \\
  -d '{"database":"${name}","sql":"SELECT name FROM sqlite_schema"}'`,
  SDK: (url: string, name: string): string => `import { createClient } from '@dbcluster/client'

const client = createClient({ url: '${url}', apiKey: process.env.DBCLUSTER_API_KEY })
const db = await client.database('${name}')
const { rows } = await db.query('SELECT name FROM sqlite_schema')`,
  libSQL: (url: string, name: string): string => `import { createClient } from '@libsql/client'

const db = createClient({ url: '${url}/db/${name}/', authToken: process.env.DBCLUSTER_API_KEY })
const { rows } = await db.execute('SELECT name FROM sqlite_schema')`,
  Drizzle: (url: string, name: string): string => `import { drizzle } from 'drizzle-orm/libsql'

const db = drizzle({ connection: { url: '${url}/db/${name}/', authToken: process.env.DBCLUSTER_API_KEY } })
const rows = await db.all('SELECT name FROM sqlite_schema')`,
} as const
type Way = keyof typeof SNIPPETS

const Connect = ({ of }: { readonly of: DatabaseRef }): JSX.Element => {
  const [way, setWay] = useState<Way>('curl')
  const [wantsToken, setWantsToken] = useState(false)
  const url = useResource((session) => session.apiUrl(), []).value ?? 'http://GATEWAY:8080'
  const ways = (Object.keys(SNIPPETS) as readonly Way[]).map((name) => [name, name] as const)
  return (
    <Card title="Connect" actions={<Segments label="Client" options={ways} value={way} onChange={setWay} />}>
      <Snippet text={SNIPPETS[way](url, of.database)} />
      <div class="toolbar">
        <p class="dim">
          Set <code>DBCLUSTER_API_KEY</code> to a key of the app {of.app}.
        </p>
        <button type="button" onClick={() => setWantsToken(true)}>
          Create token
        </button>
      </div>
      {wantsToken && <TokenDialog of={of} onClose={() => setWantsToken(false)} />}
    </Card>
  )
}
