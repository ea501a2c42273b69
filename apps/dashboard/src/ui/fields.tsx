import type { ComponentProps, JSX } from 'preact'
import { useEffect, useId, useRef, useState } from 'preact/hooks'

interface FieldProps<T> {
  readonly label: string
  readonly value: T
  readonly onChange: (value: T) => void
}

interface TextFieldProps extends FieldProps<string> {
  readonly hint?: string
  readonly placeholder?: string
  readonly isRequired?: boolean
  readonly type?: 'text' | 'password'
}

/** One line of text with its label. */
export const TextField = ({
  label,
  value,
  onChange,
  hint,
  placeholder,
  isRequired,
  type = 'text',
}: TextFieldProps): JSX.Element => {
  const id = useId()
  return (
    <div class="field">
      <label for={id}>{label}</label>
      <input
        id={id}
        type={type as 'text'}
        value={value}
        placeholder={placeholder}
        required={isRequired}
        aria-describedby={hint && `${id}-hint`}
        autocomplete="off"
        autocapitalize="none"
        spellcheck={false}
        onInput={(event) => onChange(event.currentTarget.value)}
      />
      {hint && <small id={`${id}-hint`}>{hint}</small>}
    </div>
  )
}

/** Typing asks the nodes after a pause of this length. */
const TYPING_MS = 200

/** A search. Only screen readers get the label. */
export const SearchField = ({
  label,
  placeholder,
  value,
  onChange,
}: FieldProps<string> & { readonly placeholder: string }): JSX.Element => {
  // Undefined while the field shows what the address has.
  const [typed, setTyped] = useState<string | undefined>(undefined)
  useEffect(() => {
    if (typed === undefined) return
    if (typed === value) return setTyped(undefined)
    const timer = setTimeout(() => onChange(typed), TYPING_MS)
    return () => clearTimeout(timer)
  }, [typed, value, onChange])
  return (
    <input
      type="search"
      aria-label={label}
      placeholder={placeholder}
      maxLength={100}
      value={typed ?? value}
      onInput={(event) => setTyped(event.currentTarget.value)}
    />
  )
}

interface SelectProps<T extends string> extends FieldProps<T> {
  readonly options: readonly (readonly [value: T, text: string])[]
  /** Only screen readers get the label. */
  readonly isBare?: boolean
}

/** One of several values. */
export const Select = <T extends string>({ label, value, onChange, options, isBare }: SelectProps<T>): JSX.Element => {
  const id = useId()
  return (
    <div class="field">
      <label for={id} class={isBare ? 'hidden' : undefined}>
        {label}
      </label>
      <select id={id} value={value} onChange={(event) => onChange(event.currentTarget.value as T)}>
        {options.map(([option, text]) => (
          <option key={option} value={option}>
            {text}
          </option>
        ))}
      </select>
    </div>
  )
}

interface CheckboxProps extends FieldProps<boolean> {
  readonly hint?: string
  readonly isDisabled?: boolean
}

/** Yes or no. */
export const Checkbox = ({ label, value, onChange, hint, isDisabled }: CheckboxProps): JSX.Element => {
  const id = useId()
  return (
    <div>
      <label class="checkbox">
        <input
          type="checkbox"
          checked={value}
          disabled={isDisabled}
          aria-describedby={hint && id}
          onChange={(event) => onChange(event.currentTarget.checked)}
        />
        {label}
      </label>
      {hint && <small id={id}>{hint}</small>}
    </div>
  )
}

/** A few choices side by side. */
export const Segments = <T extends string>({ label, value, onChange, options }: SelectProps<T>): JSX.Element => (
  <fieldset class="segments" aria-label={label}>
    {options.map(([option, text]) => (
      <button key={option} type="button" aria-pressed={option === value} onClick={() => onChange(option)}>
        {text}
      </button>
    ))}
  </fieldset>
)

/** Text to copy, with its button. */
export const Snippet = ({ text }: { readonly text: string }): JSX.Element => {
  const element = useRef<HTMLPreElement>(null)
  const [copied, setCopied] = useState<string | undefined>(undefined)
  const copy = (): void => {
    if (element.current !== null) getSelection()?.selectAllChildren(element.current)
    // Pages that came over plain HTTP from another machine have no `navigator.clipboard`.
    if (document.execCommand('copy')) setCopied(text)
  }
  return (
    <div class="snippet">
      <pre ref={element}>{text}</pre>
      <button type="button" onClick={copy}>
        {copied === text ? 'Copied' : 'Copy'}
      </button>
    </div>
  )
}

/** A form that the page handles itself: the browser loads no other page. */
export const Form = ({
  onSubmit,
  ...props
}: ComponentProps<'form'> & { readonly onSubmit: () => void }): JSX.Element => {
  const submit = (event: Event): void => {
    event.preventDefault()
    onSubmit()
  }
  return <form {...props} onSubmit={submit} />
}
