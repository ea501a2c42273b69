import type { JSX } from 'preact'
import { useResource } from '../../hooks.js'
import { Empty, Loaded } from '../../ui/page.js'

/** Finds the app that a page begins with: that of the credential. An operator has all, and gets that of the first database. */
export const WithFirstApp = ({ children }: { readonly children: (app: string) => JSX.Element }): JSX.Element => {
  const first = useResource(async (session, signal) => {
    if (!session.who.operator) return session.who.app
    return (await session.client().databases.page({ limit: 1 }, { signal })).databases[0]?.app ?? null
  }, [])
  return (
    <Loaded resource={first}>
      {(app) =>
        app === null ? (
          <div class="card">
            <Empty title="No databases yet">Create one on the page Databases.</Empty>
          </div>
        ) : (
          children(app)
        )
      }
    </Loaded>
  )
}
