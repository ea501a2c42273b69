import { suggest } from '@dbcluster/base'

/** Field names that users often try, mapped to the names of this API. */
const ALIASES: Readonly<Record<string, string>> = {
  params: 'args',
  parameters: 'args',
  values: 'args',
  bindings: 'args',
  query: 'sql',
  statement: 'sql',
  db: 'database',
  name: 'database',
  database_name: 'database',
  table: 'table_name',
  statements: 'queries',
  level: 'consistency',
}

/** Returns the known name that the client probably meant: an alias, or a name with a similar spelling. */
export const suggestField = (name: string, known: readonly string[]): string | undefined => {
  const alias = Object.hasOwn(ALIASES, name) ? ALIASES[name] : undefined
  return alias !== undefined && known.includes(alias) ? alias : suggest(name, known)
}
