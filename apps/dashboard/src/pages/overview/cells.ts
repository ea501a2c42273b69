import type { NodeReplicas } from '@dbcluster/client'

/** The states of a replica by their letters, the most urgent first. */
export const STATES = { x: 'down', w: 'starting', L: 'leads', a: 'awake', s: 'asleep' } as const
export type State = keyof typeof STATES

/** How the cells of all nodes are laid out, in pixels. All have the same size, so that areas can be compared. */
export interface Grid {
  /** From one cell to the next. */
  readonly step: number
  readonly columns: number
  readonly height: number
}

const STEP_MAX = 24
const STEP_MIN = 2
const HEIGHT_WANTED = 200
/** Smaller cells have no room for a shape. */
const SHAPES_FROM = 10

/** The largest cells of which `count` fit into the wanted height. */
export const gridFor = (count: number, width: number): Grid => {
  for (let step = STEP_MAX; ; step--) {
    const columns = Math.max(1, Math.floor(width / step))
    const height = Math.max(1, Math.ceil(count / columns)) * step
    if (height <= HEIGHT_WANTED || step === STEP_MIN) return { step, columns, height }
  }
}

/** The replicas of a node in the order of their cells. */
export type Cells = Pick<NodeReplicas, 'databases' | 'states'>

/** Large cells stay in the order of the names, so that each database keeps its position. Small ones form one band for each state. */
export const arrange = (node: NodeReplicas, { step }: Grid): Cells => {
  if (step >= SHAPES_FROM) return node
  const bands = Object.keys(STATES).map((state) => ({
    state,
    databases: node.databases.filter((_, at) => node.states[at] === state),
  }))
  return {
    databases: bands.flatMap(({ databases }) => databases),
    states: bands.map(({ state, databases }) => state.repeat(databases.length)).join(''),
  }
}

/** How many replicas are in one of these states. */
export const countOf = (states: string, ...wanted: readonly State[]): number =>
  wanted.reduce((sum, state) => sum + states.split(state).length - 1, 0)

/** The number of the cell at a point; it may lie behind the last one. -1 beside the grid. */
export const cellAt = ({ step, columns }: Grid, x: number, y: number): number => {
  const column = Math.floor(x / step)
  return column < 0 || column >= columns || y < 0 ? -1 : Math.floor(y / step) * columns + column
}

/** The top left corner of a cell. */
export const cornerOf = ({ step, columns }: Grid, cell: number): readonly [x: number, y: number] => [
  (cell % columns) * step,
  Math.floor(cell / columns) * step,
]

/** The side of a cell, without the gap to the next. */
export const sideOf = ({ step }: Grid): number => step - (step < 3 ? 0 : Math.max(1, Math.round(step / 7)))

/** Draws cells. Each state has a shape of its own beside its colour. */
export const drawCells = (
  canvas: HTMLCanvasElement,
  states: string,
  { grid, colourOf }: { readonly grid: Grid; colourOf(name: string): string },
): void => {
  const context = canvas.getContext('2d')
  if (context === null) return
  canvas.width = grid.columns * grid.step * devicePixelRatio
  canvas.height = grid.height * devicePixelRatio
  context.scale(devicePixelRatio, devicePixelRatio)
  const colours = new Map(Object.entries(STATES).map(([state, name]) => [state, colourOf(`cell-${name}`)]))
  const side = sideOf(grid)
  context.strokeStyle = colourOf('card')
  for (let cell = 0; cell < states.length; cell++) {
    const [x, y] = cornerOf(grid, cell)
    context.fillStyle = colours.get(states.charAt(cell)) ?? ''
    if (grid.step < SHAPES_FROM) context.fillRect(x, y, side, side)
    else drawShape(context, states[cell] as State, { x, y, side })
  }
}

const drawShape = (
  context: CanvasRenderingContext2D,
  state: State,
  { x, y, side }: { readonly x: number; readonly y: number; readonly side: number },
): void => {
  const point = (right: number, down: number): [number, number] => [x + right * side, y + down * side]
  const inset = state === 's' ? 0.14 : 0
  context.beginPath()
  context.roundRect(
    ...point(inset, inset),
    side * (1 - 2 * inset),
    side * (1 - 2 * inset),
    state === 's' ? side : side / 4.5,
  )
  context.fill()
  context.beginPath()
  context.lineWidth = side / (state === 'L' ? 3 : 8)
  context.lineCap = 'round'
  const line = (from: [number, number], to: [number, number]): void => {
    context.moveTo(...from)
    context.lineTo(...to)
  }
  if (state === 'L') line(point(0.5, 0.5), point(0.501, 0.5))
  if (state === 'w') line(point(0.3, 0.5), point(0.7, 0.5))
  if (state === 'x') {
    line(point(0.32, 0.32), point(0.68, 0.68))
    line(point(0.68, 0.32), point(0.32, 0.68))
  }
  context.stroke()
}
