import type { JobStatus } from '@dbcluster/client'
import type { ComponentChildren, JSX } from 'preact'
import { useId, useLayoutEffect, useRef, useState } from 'preact/hooks'
import { useAction, useLeaveWarning } from '../hooks.js'
import type { DatabaseRef } from '../routes.js'
import { Form, TextField } from './fields.js'
import { Progress } from './figures.js'
import { Failure } from './page.js'

interface DialogProps {
  readonly title: string
  /** Escape calls it too. Absent: Escape does nothing. */
  readonly onClose?: (() => void) | undefined
  readonly children: ComponentChildren
}

/** What every dialog about one database gets. */
export interface DatabaseDialogProps {
  readonly of: DatabaseRef
  readonly onClose: () => void
}

/** A modal dialog, open for as long as it is rendered. The focus then returns to where it was. */
export const Dialog = ({ title, onClose, children }: DialogProps): JSX.Element => {
  const element = useRef<HTMLDialogElement>(null)
  const id = useId()
  useLayoutEffect(() => {
    const dialog = element.current
    dialog?.showModal()
    return () => {
      dialog?.close()
      // What had the focus may be gone, such as the button of a deleted row.
      queueMicrotask(
        () =>
          document.activeElement === document.body && document.querySelector('main')?.focus({ preventScroll: true }),
      )
    }
  }, [])
  const onCancel = (event: Event): void => {
    // A file input sends this event too.
    if (event.target !== element.current) return
    event.preventDefault()
    onClose?.()
  }
  // Browsers close a dialog at the second Escape, whatever the page says.
  const reopen = (): void => {
    if (element.current?.isConnected) element.current.showModal()
  }
  return (
    <dialog ref={element} aria-labelledby={id} onCancel={onCancel} onClose={reopen}>
      <h2 id={id}>{title}</h2>
      {children}
    </dialog>
  )
}

/** The end of a dialog that only shows something. With a `verb`, it is the primary button. */
export const CloseButton = ({
  onClose,
  verb,
}: {
  readonly onClose: () => void
  readonly verb?: string
}): JSX.Element => (
  <footer>
    <button type="button" class={verb && 'primary'} onClick={onClose}>
      {verb ?? 'Close'}
    </button>
  </footer>
)

/** What the button of a {@link FormDialog} does. A job reports to `onProgress`. */
export type Work = (signal: AbortSignal, onProgress: (status: JobStatus) => void) => Promise<unknown>

interface FormDialogProps extends DialogProps {
  readonly onClose: () => void
  /** The text of the button. */
  readonly verb: string
  /** What the button does. If it fails, the dialog shows why and keeps what was typed. */
  readonly work: Work
  /** It destroys something: the user must type this name first. */
  readonly confirm?: string | undefined
  /** Whether the work has all that it needs. @default true */
  readonly isReady?: boolean
  /** Whether aborting the work now leaves everything as it was. Otherwise it cannot be cancelled, because a request may still take effect. */
  readonly canStop?: boolean
  /** Escape and a reload would lose something that was typed. */
  readonly hasEdits?: boolean
  /** The work is a job, whose progress is shown. */
  readonly isJob?: boolean
  /** Shown while other work runs. */
  readonly progress?: ComponentChildren
  /** Another button, at the start of the row. */
  readonly extra?: ComponentChildren
}

/** A dialog that does one thing. `work` closes it, or replaces it. */
export const FormDialog = ({
  title,
  onClose,
  verb,
  work,
  confirm,
  isReady = true,
  canStop = false,
  hasEdits = false,
  isJob,
  progress,
  extra,
  children,
}: FormDialogProps): JSX.Element => {
  const action = useAction()
  const [typed, setTyped] = useState('')
  const [status, setStatus] = useState<JobStatus | undefined>(undefined)
  useLeaveWarning(hasEdits || action.isRunning)
  const mayStart = isReady && (confirm === undefined || typed.trim() === confirm)
  const start = (signal: AbortSignal): Promise<unknown> => {
    setStatus(undefined)
    return work(signal, setStatus)
  }
  return (
    <Dialog title={title} onClose={action.isRunning || hasEdits ? undefined : onClose}>
      <Form onSubmit={() => mayStart && action.run(start)}>
        <div class="fields">
          {children}
          {confirm !== undefined && (
            <TextField label={`Type ${confirm} to confirm`} value={typed} onChange={setTyped} />
          )}
        </div>
        {action.isRunning && (isJob ? <Progress of={status} /> : progress)}
        <Failure error={action.error} />
        <footer>
          {extra}
          <button
            type="button"
            disabled={action.isRunning && !canStop}
            onClick={action.isRunning ? action.cancel : onClose}
          >
            Cancel
          </button>
          <button
            type="submit"
            class={confirm === undefined ? 'primary' : 'danger'}
            disabled={!mayStart}
            aria-busy={action.isRunning}
          >
            {verb}
          </button>
        </footer>
      </Form>
    </Dialog>
  )
}
