import type { JSX } from 'preact'
import { useEffect, useState } from 'preact/hooks'
import { useAction, useRoute } from './hooks.js'
import { SignIn, SignInAgain } from './pages/sign-in.js'
import { Session, SessionContext } from './session.js'
import { Shell } from './shell.js'

/** The sign-in page until a node has accepted a credential, and then the dashboard. */
export const App = (): JSX.Element | null => {
  const [given, setGiven] = useState(Session.takeCredential)
  const [session, setSession] = useState<Session | undefined>(undefined)
  const [, setRefusals] = useState(0)
  const opening = useAction()
  const route = useRoute()

  const signIn = (credential: string): void =>
    opening.run(async () => {
      const opened = await Session.open(credential).finally(() => setGiven(undefined))
      opened.onRefused = () => setRefusals((count) => count + 1)
      setSession(opened)
    })
  const signOut = (): void => {
    session?.end()
    setSession(undefined)
  }

  // A link that is pasted into an open tab changes only the fragment.
  const hasLink = location.hash.startsWith('#key=')
  useEffect(() => {
    if (hasLink) setGiven(Session.takeCredential())
  }, [hasLink])
  useEffect(() => {
    if (given !== undefined) signIn(given)
  }, [given])

  if (session === undefined) return given === undefined ? <SignIn action={opening} onSubmit={signIn} /> : null
  // The pages stay while the user signs in again, and keep what was typed.
  return (
    <SessionContext.Provider value={session}>
      <Shell key={session.who.app} route={route} onSignOut={signOut} />
      {session.refusal && (
        <SignInAgain refusal={session.refusal} action={opening} onSubmit={signIn} onSignOut={signOut} />
      )}
    </SessionContext.Provider>
  )
}
