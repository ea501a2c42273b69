import type { ComponentChildren, JSX } from 'preact'
import { useState } from 'preact/hooks'
import type { Action } from '../hooks.js'
import { Dialog } from '../ui/dialog.js'
import { Form, TextField } from '../ui/fields.js'
import { Logo } from '../ui/icons.js'
import { Failure } from '../ui/page.js'

interface SignInProps {
  readonly action: Action
  readonly onSubmit: (credential: string) => void
}

/** The page without a credential. */
export const SignIn = (props: SignInProps): JSX.Element => (
  <main class="sign-in">
    <Logo />
    <section class="card">
      <h1>Sign in</h1>
      <CredentialForm {...props} />
    </section>
    <p class="dim">
      Operators run <code>dbcluster dashboard</code> on a node, and open its link.
    </p>
    <p>
      <a href="docs">HTTP API</a> · <a href="openapi.json">OpenAPI</a>
    </p>
  </main>
)

/** Over the page, when its credential has stopped working. */
export const SignInAgain = (
  props: SignInProps & { readonly refusal: unknown; readonly onSignOut: () => void },
): JSX.Element => (
  <Dialog title="Sign in again">
    <p>Your credential no longer works. It may have expired, or was revoked. What you typed on the page is kept.</p>
    <CredentialForm {...props} action={{ ...props.action, error: props.action.error ?? props.refusal }}>
      <button type="button" onClick={props.onSignOut}>
        Sign out
      </button>
    </CredentialForm>
  </Dialog>
)

const CredentialForm = ({
  action,
  onSubmit,
  children,
}: SignInProps & { readonly children?: ComponentChildren }): JSX.Element => {
  const [text, setText] = useState('')
  // An operator may paste the whole link.
  const submit = (): void => onSubmit(text.trim().replace(/^.*#key=/, ''))
  return (
    <Form onSubmit={submit}>
      <TextField
        label="API key or JWT"
        type="password"
        placeholder="dbc_…"
        hint="This tab remembers it until you close the tab or sign out."
        value={text}
        onChange={setText}
        isRequired
      />
      <Failure error={action.error} />
      <footer>
        {children}
        <button type="submit" class="primary" aria-busy={action.isRunning}>
          Sign in
        </button>
      </footer>
    </Form>
  )
}
