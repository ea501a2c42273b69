import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { formatCount } from '../../../format.js'
import { useAction, useLeaveWarning, useResource } from '../../../hooks.js'
import type { DatabaseRef } from '../../../routes.js'
import { storage, useSession } from '../../../session.js'
import { Icon } from '../../../ui/icons.js'
import { Failure } from '../../../ui/page.js'
import { toast } from '../../../ui/toasts.js'
import { open, openExisting } from '../open.js'
import { Result } from './results.js'
import { explain, type Outcome, runSteps, stepsOf } from './script.js'
import { TableList } from './table-list.js'
import { useEditor } from './use-editor.js'

const HISTORY_MAX = 30
/** A longer script does not enter the history: the memory of a tab is small. */
const REMEMBERED_MAX_CHARS = 20_000
/** Of a long script, the last results are shown. */
const RESULTS_SHOWN = 50

/** What the last run did. */
interface Run {
  readonly number: number
  readonly outcomes: readonly Outcome[]
  readonly summary: string
}

/** The SQL editor, with the list of tables. The tab remembers its text and its history. */
export const Sql = ({ of }: { readonly of: DatabaseRef }): JSX.Element => {
  const session = useSession()
  const [draftName, historyName] = [`draft ${of.app} ${of.database}`, `history ${of.app} ${of.database}`]
  const schema = useResource(async (given, signal) => (await open(given, of)).schema({ peek: true, signal }), [of])
  const [history, setHistory] = useState<readonly string[]>(() => JSON.parse(storage.get(historyName) ?? '[]'))
  const [last, setLast] = useState<Run>({ number: 0, outcomes: [], summary: '' })
  const action = useAction()
  useLeaveWarning(action.isRunning)
  const number = last.number + 1

  const remember = (script: string): void => {
    if (script.length > REMEMBERED_MAX_CHARS) return
    const next = [script, ...history.filter((earlier) => earlier !== script)].slice(0, HISTORY_MAX)
    setHistory(next)
    storage.set(historyName, JSON.stringify(next))
  }
  const run = (): void =>
    action.run(async (signal) => {
      const script = editor.current?.chosenText().trim() ?? ''
      setLast({ number, outcomes: [], summary: '' })
      const steps = stepsOf(script)
      remember(script)
      let outcomes: readonly Outcome[] = []
      let left = steps.length
      for await (const more of runSteps(await openExisting(session, of), steps, signal)) {
        outcomes = [...outcomes, ...more]
        left -= 1
        const notRun = steps.slice(steps.length - left).flatMap(({ statements }) => statements).length
        setLast({ number, outcomes, summary: summarize(outcomes, notRun) })
        if (editor.current !== undefined || notRun === 0) continue
        // Nobody would see the results, or find the button that stops it.
        return toast(
          `You left the editor, so its script ended. ${formatCount(notRun, 'statement')} did not run.`,
          'warning',
        )
      }
      schema.reload()
    })
  const showPlan = (): void =>
    action.run(async (signal) => {
      setLast({ number, outcomes: [], summary: '' })
      const outcomes = await explain(await open(session, of), editor.current?.chosenText() ?? '', signal)
      setLast({ number, outcomes, summary: 'The plan. Nothing was run.' })
    })

  const { host, editor } = useEditor(draftName, run, schema.value?.tables)

  const hidden = Math.max(0, last.outcomes.length - RESULTS_SHOWN)
  return (
    <div class="workbench">
      <div class="card flush editor">
        <div ref={host} />
        <div class="toolbar">
          <button type="button" class="primary" aria-busy={action.isRunning} onClick={run}>
            <Icon name="run" />
            Run
          </button>
          <button type="button" onClick={showPlan}>
            Explain
          </button>
          {action.isRunning && (
            <button type="button" onClick={action.cancel}>
              Stop
            </button>
          )}
          <span class="dim" role="status">
            {last.summary || 'Ctrl+Enter runs the selection, or everything.'}
          </span>
        </div>
      </div>
      <TableList schema={schema} onPick={(name) => editor.current?.insertName(name)} />
      <div class="stack">
        <Failure error={action.error} />
        {hidden > 0 && <p class="dim">The first {formatCount(hidden, 'result')} are not shown.</p>}
        {last.outcomes.slice(hidden).map((outcome, at) => (
          <Result key={`${last.number} ${hidden + at}`} outcome={outcome} name={of.database} />
        ))}
        {history.length > 0 && (
          <details>
            <summary>History of this tab</summary>
            <ol class="history">
              {history.map((script) => (
                <li key={script}>
                  <button type="button" class="quiet" onClick={() => editor.current?.setText(script)}>
                    <code>{script.slice(0, 300)}</code>
                  </button>
                </li>
              ))}
            </ol>
          </details>
        )}
      </div>
    </div>
  )
}

const summarize = (outcomes: readonly Outcome[], notRun: number): string => {
  const failed = outcomes.some(({ error }) => error !== undefined)
  const done = `${formatCount(outcomes.length - Number(failed), 'statement')} done`
  if (!failed) return notRun === 0 ? `${done}.` : `${done}, ${notRun} to go.`
  return `${outcomes.length > 1 ? `${done}, the next one failed` : 'It failed'}.${notRun === 0 ? '' : ` ${formatCount(notRun, 'later statement')} did not run.`}`
}
