import type { JSX } from 'preact'
import { useEffect, useState } from 'preact/hooks'
import { Icon } from './icons.js'

const EVENT = 'dbcluster:done'
const SHOWN_MS = { good: 6_000, warning: 20_000 } as const

interface Toast {
  readonly text: string
  readonly tone: keyof typeof SHOWN_MS
}

/** Says for a moment how something ended. Failures stay on their page instead. */
export const toast = (text: string, tone: Toast['tone'] = 'good'): void =>
  void dispatchEvent(new CustomEvent(EVENT, { detail: { text, tone } }))

/** Where the last {@link toast} appears. */
export const Toasts = (): JSX.Element => {
  const [shown, setShown] = useState<Toast | undefined>(undefined)
  useEffect(() => {
    let timer: ReturnType<typeof setTimeout> | undefined
    const show = (event: Event): void => {
      const { detail } = event as CustomEvent<Toast>
      setShown(detail)
      clearTimeout(timer)
      timer = setTimeout(() => setShown(undefined), SHOWN_MS[detail.tone])
    }
    addEventListener(EVENT, show)
    return () => {
      removeEventListener(EVENT, show)
      clearTimeout(timer)
    }
  }, [])
  return (
    <div class="toasts" role="status">
      {shown && (
        <p>
          <Icon name={shown.tone} />
          {shown.text}
        </p>
      )}
    </div>
  )
}
