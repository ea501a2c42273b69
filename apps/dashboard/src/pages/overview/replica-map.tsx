import type { NodeReplicas, NodeStatus, ReplicaMap } from '@dbcluster/client'
import type { JSX } from 'preact'
import { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks'
import { formatCount, formatNumber } from '../../format.js'
import { LIVE_MS, useColours, useResource, useWidth } from '../../hooks.js'
import { databaseHref, hrefOf } from '../../routes.js'
import { Card, Empty, Loaded } from '../../ui/page.js'
import { DatabaseLink, inOrder, NodeBadge, nodeName, refOf } from '../names.js'
import { arrange, cellAt, cornerOf, countOf, drawCells, gridFor, STATES, type State, sideOf } from './cells.js'

/** More cells would be smaller than two pixels, and each poll would take megabytes. */
const DATABASES_SHOWN_MAX = 10_000

/** The nodes side by side, with a cell for each replica. Of very many databases, it shows those that are awake. */
export const ReplicaMapCard = ({ databases }: { readonly databases: number }): JSX.Element => {
  const isWhole = databases <= DATABASES_SHOWN_MAX
  const resource = useResource(
    (session, signal) => {
      const { network } = session.client()
      return Promise.all([network.map({ signal, ...(!isWhole && { status: 'active' }) }), network.status({ signal })])
    },
    [isWhole],
    LIVE_MS,
  )
  return (
    <Card title={isWhole ? 'Replicas' : 'Replicas of awake databases'} actions={<Legend />}>
      {/* The overview reports a server that is down. Once is enough. */}
      <Loaded resource={resource.value === undefined ? resource : { ...resource, error: undefined }}>
        {([map, { nodes }]) => <Nodes map={map} nodes={inOrder(nodes)} isWhole={isWhole} />}
      </Loaded>
    </Card>
  )
}

const Legend = (): JSX.Element => (
  <ul class="legend">
    {(['L', 'a', 's', 'w', 'x'] as const).map((state) => (
      <li key={state}>
        <Sample state={state} />
        {STATES[state]}
      </li>
    ))}
  </ul>
)

const SAMPLE_GRID = { step: 14, columns: 1, height: 14 }

const Sample = ({ state }: { readonly state: State }): JSX.Element => {
  const canvas = useRef<HTMLCanvasElement>(null)
  const colourOf = useColours()
  useLayoutEffect(() => {
    if (canvas.current !== null) drawCells(canvas.current, state, { grid: SAMPLE_GRID, colourOf })
  }, [state, colourOf])
  return <canvas ref={canvas} />
}

interface NodesProps {
  readonly map: ReplicaMap
  readonly nodes: readonly NodeStatus[]
  /** Whether the map has the sleeping databases too. */
  readonly isWhole: boolean
}

const Nodes = ({ map, nodes, isWhole }: NodesProps): JSX.Element => {
  // By name, because indexes change from one answer to the next.
  const [pointed, setPointed] = useState<string | undefined>(undefined)
  const index = pointed === undefined ? -1 : map.databases.indexOf(pointed)
  const most = Math.max(...map.nodes.map(({ states }) => states.length))
  const rows = nodes.map((node) => ({
    node,
    replicas: map.nodes.find(({ peerId }) => peerId === node.peerId) ?? NO_REPLICAS,
  }))
  const siblings = rows.flatMap(({ node, replicas }) => {
    const state = replicas.states[replicas.databases.indexOf(index)] as State | undefined
    return state === undefined ? [] : [`${STATES[state]} on ${nodeName(node.peerId, nodes)}`]
  })
  return (
    <>
      <div class="map" style={{ '--across': acrossFor(nodes.length) }}>
        {rows.map(({ node, replicas }) => (
          <section key={node.peerId} class={node.health}>
            <header>
              <h3>{nodeName(node.peerId, nodes)}</h3>
              <NodeBadge node={node} />
            </header>
            <NodeCells
              name={nodeName(node.peerId, nodes)}
              replicas={replicas}
              names={map.databases}
              most={most}
              pointed={index}
              onPoint={setPointed}
            />
            <footer>{describeStates(replicas.states, isWhole)}</footer>
          </section>
        ))}
      </div>
      {map.databases.length === 0 ? (
        <Empty
          title={isWhole ? 'No databases yet' : 'No database is awake'}
          actions={
            <a class="button primary" href={hrefOf('databases')}>
              Go to databases
            </a>
          }
        >
          {`Each ${isWhole ? 'database' : 'awake database'} gets a cell on every node that holds a replica of it.`}
        </Empty>
      ) : (
        <p class="caption" role="status">
          {index < 0 || pointed === undefined ? (
            'Point at a cell, or use the arrow keys, to see the other replicas of its database.'
          ) : (
            <>
              <DatabaseLink to={refOf(pointed)} /> {siblings.join(', ')}
            </>
          )}
        </p>
      )}
    </>
  )
}

/** Rows of equal length: six nodes are three and three, not four and two. */
const acrossFor = (count: number): number => Math.ceil(count / Math.ceil(count / 4))

const NO_REPLICAS: NodeReplicas = { peerId: '', databases: [], states: '' }

const describeStates = (states: string, isWhole: boolean): string => {
  const counts = { awake: countOf(states, 'L', 'a'), starting: countOf(states, 'w'), down: countOf(states, 'x') }
  const parts = Object.entries(counts).flatMap(([word, count]) => (count > 0 ? [`${formatNumber(count)} ${word}`] : []))
  return [...(isWhole ? [formatCount(states.length, 'replica')] : []), ...parts].join(' · ') || 'none awake'
}

interface NodeCellsProps {
  readonly name: string
  readonly replicas: NodeReplicas
  readonly names: readonly string[]
  /** Replicas on the fullest node. */
  readonly most: number
  /** An index into `names`, or -1. */
  readonly pointed: number
  readonly onPoint: (name: string | undefined) => void
}

/** A canvas, because 10,000 elements would not stay fluid. Pointing moves one ring, and draws nothing. */
const NodeCells = ({ name, replicas, names, most, pointed, onPoint }: NodeCellsProps): JSX.Element => {
  const [frame, canvas] = [useRef<HTMLDivElement>(null), useRef<HTMLCanvasElement>(null)]
  const width = useWidth(frame)
  const colourOf = useColours()
  const grid = useMemo(() => gridFor(width === 0 ? 0 : most, width), [most, width])
  const cells = useMemo(() => arrange(replicas, grid), [replicas, grid])
  useLayoutEffect(() => {
    if (canvas.current !== null && width > 0) drawCells(canvas.current, cells.states, { grid, colourOf })
  }, [cells.states, grid, colourOf])

  const cell = cells.databases.indexOf(pointed)
  const nameAt = (at: number): string | undefined => names[cells.databases[at] ?? -1]
  const nameUnder = (event: MouseEvent): string | undefined => {
    const { left = 0, top = 0 } = frame.current?.getBoundingClientRect() ?? {}
    return nameAt(cellAt(grid, event.clientX - left, event.clientY - top))
  }
  const open = (database: string | undefined): void => {
    if (database !== undefined) location.hash = databaseHref(refOf(database))
  }
  const onKeyDown = (event: KeyboardEvent): void => {
    if (event.key === 'Enter') return open(nameAt(cell))
    const by = { ArrowLeft: -1, ArrowRight: 1, ArrowUp: -grid.columns, ArrowDown: grid.columns }[event.key]
    if (by === undefined) return
    event.preventDefault()
    onPoint(nameAt(cell < 0 ? 0 : cell + by) ?? nameAt(cell))
  }
  const [left, top] = cornerOf(grid, cell)
  const side = `${sideOf(grid)}px`
  return (
    <div
      ref={frame}
      class="cells"
      role="application"
      aria-label={`Replicas on ${name}. Arrow keys choose one, Enter opens its database.`}
      tabIndex={replicas.states === '' ? undefined : 0}
      onPointerMove={(event) => onPoint(nameUnder(event))}
      // A finger cannot point: it chooses a cell, and the caption has the link.
      onPointerUp={(event) =>
        event.pointerType === 'touch' ? onPoint(nameUnder(event)) : event.button === 0 && open(nameUnder(event))
      }
      onPointerLeave={(event) => event.pointerType !== 'touch' && onPoint(undefined)}
      onKeyDown={onKeyDown}
    >
      <canvas ref={canvas} style={{ width: `${grid.columns * grid.step}px`, height: `${grid.height}px` }} />
      {cell >= 0 && <span class="ring" style={{ left: `${left}px`, top: `${top}px`, width: side, height: side }} />}
    </div>
  )
}
