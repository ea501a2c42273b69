import type { SqlValue } from '@dbcluster/client'
import type { JSX } from 'preact'
import { Badge } from '../../ui/figures.js'

type Rows = readonly (readonly SqlValue[])[]

/** The result of EXPLAIN QUERY PLAN. */
export const Plan = ({ rows }: { readonly rows: Rows }): JSX.Element => (
  <div class="plan">
    {rows.length > 0 ? <Steps rows={rows} parent={0} /> : 'SQLite needs no plan for this statement.'}
  </div>
)

/** Such a result from steps that have two spaces for each level. */
export const rowsOfSteps = (steps: readonly string[]): Rows => {
  const parents = [0]
  return steps.map((step, at) => {
    const detail = step.trimStart()
    const depth = (step.length - detail.length) / 2
    parents[depth + 1] = at + 1
    return [at + 1, parents[depth] ?? 0, 0, detail]
  })
}

/** A child's id is above its parent's, so rows that only look like a plan end too. */
const Steps = ({ rows, parent }: { readonly rows: Rows; readonly parent: number }): JSX.Element | null => {
  const children = rows.filter(([id, of]) => of === parent && Number(id) > parent)
  if (children.length === 0) return null
  return (
    <ul>
      {children.map(([id, , , detail]) => (
        <li key={String(id)}>
          <code>{String(detail)}</code> {scansTable(String(detail), rows) && <Badge tone="warning">full scan</Badge>}
          <Steps rows={rows} parent={Number(id)} />
        </li>
      ))}
    </ul>
  )
}

/** SQLite also says SCAN of rows that the plan itself has made. */
const scansTable = (detail: string, plan: Rows): boolean => {
  const [, name] = /^SCAN (?!CONSTANT ROW|\(|.*VIRTUAL TABLE)(.*)/s.exec(detail) ?? []
  return (
    name !== undefined &&
    !plan.some(([, , , other]) => other === `CO-ROUTINE ${name}` || other === `MATERIALIZE ${name}`)
  )
}
