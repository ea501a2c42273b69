/** What the SQLite in an rqlited can do, or what several of them can all do. */
export interface Engine {
  /** Such as `3.45.1`. Undefined counts as the oldest version. */
  readonly version: string | undefined
  /** The optional functions that it was compiled with: `math`, `geopoly`, `percentile`, `soundex`. `libsql` stands for those that the reader adds. */
  readonly options: readonly string[]
}

/** What every supported rqlited can do. */
export const OLDEST_ENGINE: Engine = { version: undefined, options: [] }

/** The SQLite that answers reads, and loads files. */
export const READER_ENGINE: Engine = {
  version: '3.53.4',
  options: ['geopoly', 'libsql', 'math', 'percentile', 'soundex'],
}

/** The SQLite of private views. */
export const VIEW_ENGINE: Engine = { version: '3.50.4', options: READER_ENGINE.options }

/** What all of these engines can do. */
export const commonEngine = (engines: readonly Engine[]): Engine => ({
  version: oldestVersion(engines.map(({ version }) => version)),
  options: engines[0]?.options.filter((option) => engines.every(({ options }) => options.includes(option))) ?? [],
})

/** The oldest of several versions of SQLite; undefined if one of them is unknown, or there is none. */
export const oldestVersion = (versions: readonly (string | undefined)[]): string | undefined =>
  versions.every((version) => version !== undefined) ? [...versions].sort(compareVersions)[0] : undefined

/** Whether a version of SQLite is older than another one. An unknown version is. */
export const isOlder = (version: string | undefined, than: string): boolean =>
  version === undefined || compareVersions(version, than) < 0

const compareVersions = (a: string, b: string): number => rank(a) - rank(b)

const rank = (version: string): number => {
  const [major = 0, minor = 0, patch = 0] = version.split('.').map(Number)
  return (major * 1_000 + minor) * 1_000 + patch
}

/** The version of rqlite with the options of its SQLite, as a node announces them: `8.43.4+math`. */
export const announceBuild = (rqliteVersion: string, options: readonly string[]): string =>
  options.length === 0 ? rqliteVersion : `${rqliteVersion}+${options.join('.')}`

/** The version of rqlite and the options in what {@link announceBuild} gives. */
export const readBuild = (announced: string): { readonly version: string; readonly options: readonly string[] } => {
  const [version = '', options] = announced.split('+')
  return { version, options: options?.split('.') ?? [] }
}

/** The words of each refusal. @param since the version of SQLite that has it */
export const unsupported = (what: string, instead: string, since?: string): { message: string; hint: string } => ({
  message: `rqlited's SQLite does not support ${what}, and it runs writes and the reads beside them`,
  hint:
    since === undefined
      ? instead
      : `${instead}; or have the operator upgrade to an rqlite with SQLite ${since} or newer`,
})
