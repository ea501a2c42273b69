import type { NodeStatus } from '@dbcluster/client'
import type { JSX } from 'preact'
import { type DatabaseRef, databaseHref, type Tab } from '../routes.js'
import { useSession } from '../session.js'
import { Badge } from '../ui/figures.js'

/** The pair that a full name such as `myapp_users` stands for. */
export const refOf = (fullName: string): DatabaseRef => {
  const at = fullName.indexOf('_')
  return { app: fullName.slice(0, at), database: fullName.slice(at + 1) }
}

/** A link to a database. Operators see its app too. */
export const DatabaseLink = ({ to, tab }: { readonly to: DatabaseRef; readonly tab?: Tab }): JSX.Element => (
  <a class="name" href={databaseHref(to, tab)}>
    {useSession().who.operator && <span class="dim">{to.app} / </span>}
    {to.database}
  </a>
)

/** What operators call a node. An unknown one has only its peer id. */
export const nodeName = (peerId: string, nodes: readonly NodeStatus[] = []): string =>
  nodes.find((node) => node.peerId === peerId)?.name || `…${peerId.slice(-6)}`

/** By name, with `node10` after `node9`. */
export const inOrder = (nodes: readonly NodeStatus[]): readonly NodeStatus[] =>
  nodes.toSorted((a, b) => a.name.localeCompare(b.name, 'en', { numeric: true }))

/** The health of a node. */
export const NodeBadge = ({ node }: { readonly node: NodeStatus }): JSX.Element => {
  if (node.health === 'unhealthy') return <Badge tone="critical">Down</Badge>
  if (node.health === 'suspect') return <Badge tone="warning">Not answering</Badge>
  return node.draining ? (
    <Badge tone="waiting">{node.databases === 0 ? 'Drained' : 'Draining'}</Badge>
  ) : (
    <Badge tone="good">Up</Badge>
  )
}
