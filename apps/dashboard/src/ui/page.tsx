import { isDbClusterError } from '@dbcluster/client'
import type { ComponentChildren, FunctionComponent, JSX } from 'preact'
import { useEffect } from 'preact/hooks'
import { asSentence } from '../format.js'
import { type Resource, useResource } from '../hooks.js'
import { Icon } from './icons.js'

interface Titled {
  readonly title: string
  /** Buttons or links at the end of the heading. */
  readonly actions?: ComponentChildren
  readonly children: ComponentChildren
}

/** A page with its heading. `above` leads to the parent page; `beside` follows the title. */
export const Page = (
  props: Titled & { readonly above?: ComponentChildren; readonly beside?: ComponentChildren },
): JSX.Element => {
  useEffect(() => {
    document.title = `${props.title} · dbcluster`
  }, [props.title])
  return (
    <>
      <header class="page-head">
        {props.above && <div class="above">{props.above}</div>}
        <div class="title">
          <h1>{props.title}</h1>
          {props.beside}
        </div>
        {props.actions && <div class="actions">{props.actions}</div>}
      </header>
      {props.children}
    </>
  )
}

/** One part of a page. */
export const Card = ({ title, actions, children }: Titled): JSX.Element => (
  <section class="card">
    <header>
      <h2>{title}</h2>
      {actions && <div class="actions">{actions}</div>}
    </header>
    {children}
  </section>
)

/** Shown for a list without entries: says what would be there, and how to get it. */
export const Empty = ({
  title,
  actions,
  children,
}: Omit<Titled, 'children'> & { readonly children?: string }): JSX.Element => (
  <div class="empty">
    <strong>{title}</strong>
    {children && (
      <p>
        <WithCode text={children} />
      </p>
    )}
    {actions && <div class="actions">{actions}</div>}
  </div>
)

/** A text whose commands stand in backticks. */
export const WithCode = ({ text }: { readonly text: string }): JSX.Element => (
  <>{text.split(/`([^`]+)`/).map((part, at) => (at % 2 === 0 ? part : <code key={at}>{part}</code>))}</>
)

/** A message that stands out. Screen readers announce a critical one at once. */
export const Notice = ({
  tone,
  children,
}: {
  readonly tone: 'good' | 'warning' | 'critical'
  readonly children: ComponentChildren
}): JSX.Element => (
  <div class={`notice ${tone}`} role={tone === 'critical' ? 'alert' : undefined}>
    <Icon name={tone} />
    <div>{children}</div>
  </div>
)

/** What went wrong, and the next step. Nothing without an error. */
export const Failure = ({
  error,
  children,
}: {
  readonly error: unknown
  readonly children?: ComponentChildren
}): JSX.Element | null => {
  if (error === undefined) return null
  const hint = isDbClusterError(error) ? error.hint : undefined
  return (
    <Notice tone="critical">
      <strong>{asSentence(error instanceof Error ? error.message : String(error))}</strong>
      {hint && (
        <p>
          <WithCode text={asSentence(hint)} />
        </p>
      )}
      {children}
    </Notice>
  )
}

/** The loading and the failed state of a view. A view that has failed still shows what it had. */
export const Loaded = <T,>({
  resource,
  children,
}: {
  readonly resource: Resource<T>
  readonly children: (value: T) => ComponentChildren
}): JSX.Element => {
  const { value, error, reload } = resource
  return (
    <>
      <Failure error={error}>
        <p>
          {value !== undefined && 'What you see may be out of date. '}
          <button type="button" class="link" onClick={reload}>
            Try again
          </button>
        </p>
      </Failure>
      {value === undefined ? error === undefined && <Loading /> : children(value)}
    </>
  )
}

const Loading = (): JSX.Element => (
  <p class="loading" role="status">
    Loading…
  </p>
)

/** Says that figures lack what some nodes know. */
export const SilentNodes = ({ nodes }: { readonly nodes: readonly string[] }): JSX.Element | null =>
  nodes.length === 0 ? null : (
    <Notice tone="warning">
      {nodes.length === 1 ? '1 node does' : `${nodes.length} nodes do`} not answer. These figures leave{' '}
      {nodes.length === 1 ? 'it' : 'them'} out.
    </Notice>
  )

/** A view whose code the first one does not need. A server that was upgraded no longer has that code. */
export const lazy =
  <P extends object>(load: () => Promise<FunctionComponent<P>>) =>
  (props: P): JSX.Element => (
    <Loaded resource={useResource(() => load().catch(notLoaded), [])}>{(View) => <View {...props} />}</Loaded>
  )

const notLoaded = (cause: unknown): never => {
  throw new Error('This part of the dashboard could not be loaded. Load the page again.', { cause })
}
