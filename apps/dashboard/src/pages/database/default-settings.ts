import { formatMaxSize, type NamedSetting } from '@dbcluster/protocol/client'
import { useResource } from '../../hooks.js'

/** By the name of a setting, what applies to a database without its own value, in words such as `1m` or `never`. */
export type DefaultSettings = Readonly<Partial<Record<NamedSetting['name'], string>>>

/** A `hibernation_timeout` in words. */
export const describeTimeout = (written: string): string => (written === '0' ? 'never' : written)

/** A `max_size` in words. */
export const describeSizeLimit = (bytes: number): string => (bytes === 0 ? 'none' : formatMaxSize(bytes))

/** The defaults of the node that answers. Undefined until it has answered, and empty if it has failed. */
export const useDefaultSettings = (): DefaultSettings | undefined => {
  const { value, error } = useResource((session) => session.call<'networkStatus'>({ op: 'networkStatus' }), [])
  if (value === undefined && error === undefined) return undefined
  const defaults = value?.defaultSettings
  if (defaults === undefined) return {}
  return {
    hibernation_timeout: describeTimeout(defaults.hibernationTimeout),
    max_size: describeSizeLimit(defaults.maxSize),
  }
}

/** The placeholder of a field whose default is known. */
export const asDefault = (value: string | undefined): string | undefined => value && `${value} (default)`
