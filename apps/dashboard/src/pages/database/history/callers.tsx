import { type ComponentChildren, createContext, type JSX } from 'preact'
import { useContext } from 'preact/hooks'
import { useResource } from '../../../hooks.js'
import { Icon } from '../../../ui/icons.js'

const NamesById = createContext<ReadonlyMap<string, string | undefined> | undefined>(undefined)

interface KeyNamesProps {
  readonly app: string
  /** The names are loaded again when it changes. */
  readonly round: number
  readonly children: ComponentChildren
}

/** Loads the names of an app's keys for each {@link Caller} inside. Without the list, callers keep their ids. */
export const WithKeyNames = ({ app, round, children }: KeyNamesProps): JSX.Element => {
  const names = useResource(
    async (session, signal) => {
      const keys = session.mayManageKeys ? await session.client(app).keys.list({ signal }) : []
      return new Map(keys.map(({ id, name }) => [id, name]))
    },
    [app, round],
  )
  return <NamesById.Provider value={names.value}>{children}</NamesById.Provider>
}

/** Who sent a write. The id stays beside the name, because two keys may have one name. */
export const Caller = ({ subject }: { readonly subject: string | null }): JSX.Element => {
  const [, id = '', ofToken] = /^key:([A-Za-z\d]+)(\/.+)?$/.exec(subject ?? '') ?? []
  const name = useContext(NamesById)?.get(id)
  return (
    <>
      {name && (
        <strong class="badges">
          <Icon name="keys" />
          <span>
            {ofToken && 'A token of '}
            <bdi>{name}</bdi>
          </span>
        </strong>
      )}
      <bdi>{subject ?? 'caller unknown'}</bdi>
    </>
  )
}
