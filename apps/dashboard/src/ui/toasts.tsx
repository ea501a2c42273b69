import type { JSX } from 'preact'
import { useEffect, useState } from 'preact/hooks'
import { Icon } from './icons.js'

const EVENT = 'dbcluster:done'
const SHOWN_MS = 6_000

/** Confirms for a moment that something was done. Failures stay on the page instead. */
export const toast = (text: string): void => void dispatchEvent(new CustomEvent(EVENT, { detail: text }))

/** Where the last {@link toast} appears. */
export const Toasts = (): JSX.Element => {
  const [text, setText] = useState<string | undefined>(undefined)
  useEffect(() => {
    let timer: ReturnType<typeof setTimeout> | undefined
    const show = (event: Event): void => {
      setText((event as CustomEvent<string>).detail)
      clearTimeout(timer)
      timer = setTimeout(() => setText(undefined), SHOWN_MS)
    }
    addEventListener(EVENT, show)
    return () => {
      removeEventListener(EVENT, show)
      clearTimeout(timer)
    }
  }, [])
  return (
    <div class="toasts" role="status">
      {text && (
        <p>
          <Icon name="good" />
          {text}
        </p>
      )}
    </div>
  )
}
