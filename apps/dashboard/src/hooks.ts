import { useCallback, useEffect, useRef, useState } from 'preact/hooks'
import { parseRoute, type Route } from './routes.js'
import { type Session, useSession } from './session.js'

/** How often live views ask. */
export const LIVE_MS = 2_000

/** A slow answer makes the page ask less often: it waits at least this many times as long as the answer took. */
const REST_FACTOR = 4
const REST_MAX_MS = 15_000

/** What a view has loaded. After a failure, it keeps the last value. */
export interface Resource<T> {
  readonly value: T | undefined
  readonly error: unknown
  /** The value is missing, or belongs to other inputs. */
  readonly isLoading: boolean
  reload(): void
}

/**
 * Loads a value, and again when `inputs` change, after a new sign-in, and every `everyMs` while the tab is visible.
 * @param inputs all that `load` depends on, as values that JSON can hold
 */
export const useResource = <T>(
  load: (session: Session, signal: AbortSignal) => Promise<T>,
  inputs: readonly unknown[],
  everyMs?: number,
): Resource<T> => {
  const session = useSession()
  const key = JSON.stringify(inputs)
  const [state, setState] = useState<{
    readonly key?: string
    readonly value?: T | undefined
    readonly error?: unknown
  }>({})
  const [round, setRound] = useState(0)
  useEffect(() => {
    const stop = new AbortController()
    const { signal } = stop
    let timer: ReturnType<typeof setTimeout> | undefined
    const poll = async (): Promise<void> => {
      const startedMs = performance.now()
      try {
        const value = await load(session, signal)
        if (!signal.aborted) setState({ key, value })
      } catch (error) {
        if (!signal.aborted) setState((last) => ({ key, value: last.key === key ? last.value : undefined, error }))
      }
      if (everyMs === undefined || signal.aborted) return
      const restMs = Math.min(REST_FACTOR * (performance.now() - startedMs), REST_MAX_MS)
      timer = setTimeout(pollWhenVisible, Math.max(everyMs, restMs))
    }
    const pollWhenVisible = (): void => {
      if (document.hidden) document.addEventListener('visibilitychange', pollWhenVisible, { once: true, signal })
      else void poll()
    }
    void poll()
    return () => {
      stop.abort()
      clearTimeout(timer)
    }
  }, [session, key, round, everyMs])
  const reload = useCallback(() => setRound((last) => last + 1), [])
  return { value: state.value, error: state.error, isLoading: state.key !== key, reload }
}

/** Something that the user starts. */
export interface Action {
  readonly isRunning: boolean
  readonly error: unknown
  /** Does nothing while the last work still runs. */
  run(work: (signal: AbortSignal) => Promise<unknown>): void
  cancel(): void
  /** Forgets the last error. */
  reset(): void
}

/** The state of a button that sends something. */
export const useAction = (): Action => {
  const [state, setState] = useState<{ readonly isRunning: boolean; readonly error?: unknown }>({ isRunning: false })
  const running = useRef<AbortController | undefined>(undefined)
  const run = async (work: (signal: AbortSignal) => Promise<unknown>): Promise<void> => {
    if (running.current !== undefined) return
    running.current = new AbortController()
    setState({ isRunning: true })
    try {
      await work(running.current.signal)
      setState({ isRunning: false })
    } catch (error) {
      setState({ isRunning: false, error })
    }
    running.current = undefined
  }
  return {
    isRunning: state.isRunning,
    error: state.error,
    run: (work) => void run(work),
    cancel: () => running.current?.abort(),
    reset: () => setState(({ isRunning }) => ({ isRunning })),
  }
}

/** Lets the browser ask before it closes or reloads the tab. */
export const useLeaveWarning = (isWanted: boolean): void =>
  useEffect(() => {
    if (!isWanted) return
    const warn = (event: Event): void => event.preventDefault()
    addEventListener('beforeunload', warn)
    return () => removeEventListener('beforeunload', warn)
  }, [isWanted])

/** How often an event has happened. Each time, the component is drawn again. */
export const useEventCount = (targetOf: () => EventTarget, type: string): number => {
  const [count, setCount] = useState(0)
  useEffect(() => {
    const target = targetOf()
    const onEvent = (): void => setCount((last) => last + 1)
    target.addEventListener(type, onEvent)
    return () => target.removeEventListener(type, onEvent)
  }, [])
  return count
}

/** The view in the address bar. */
export const useRoute = (): Route => {
  useEventCount(() => window, 'hashchange')
  return parseRoute(location.hash)
}

/** The width of an element in pixels; 0 before it is laid out. */
export const useWidth = (element: { readonly current: Element | null }): number => {
  const [width, setWidth] = useState(0)
  useEffect(() => {
    const observer = new ResizeObserver(([entry]) => setWidth(Math.floor(entry?.contentRect.width ?? 0)))
    if (element.current !== null) observer.observe(element.current)
    return () => observer.disconnect()
  }, [element])
  return width
}

/** Reads a colour of the style sheet. A canvas needs that, and must be drawn again when the function changes. */
export const useColours = (): ((name: string) => string) => {
  const changes = useEventCount(() => matchMedia('(prefers-color-scheme: dark)'), 'change')
  return useCallback((name) => getComputedStyle(document.documentElement).getPropertyValue(`--${name}`), [changes])
}
