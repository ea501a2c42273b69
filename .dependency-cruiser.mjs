/**
 * The layers of docs/architecture.md as rules: what each package's `src` may import of ours. A name in `types` may be
 * imported with `import type` only.
 */
const LAYERS = {
  // L0
  protocol: { imports: [] },
  // Private, and bundled into each package that uses it. Every package but protocol may import it.
  base: { imports: ['protocol'] },
  // L1: one job each, none knows another
  auth: { imports: ['protocol'] },
  config: { imports: ['protocol'] },
  metadata: { imports: ['protocol'] },
  network: { imports: ['protocol'] },
  ports: { imports: ['protocol'] },
  reader: { imports: ['protocol', 'sql'] },
  rqlite: { imports: ['protocol'] },
  sql: { imports: ['protocol'] },
  // L2: decisions across databases, the user's handle, databases as files
  client: { imports: ['protocol', 'network'] },
  libsql: { imports: ['protocol', 'sql'] },
  backup: { imports: ['protocol', 'metadata'] },
  coordinator: { imports: ['protocol', 'metadata'], types: ['network', 'rqlite'] },
  copies: { imports: ['protocol', 'reader', 'sql'] },
  monitor: { imports: ['protocol', 'metadata', 'sql'] },
  // Private.
  'shared-log': { imports: ['protocol'] },
  // L3: the way of a request. The first three are private, and bundled into query.
  replica: {
    imports: ['protocol', 'sql', 'metadata', 'coordinator', 'reader', 'rqlite', 'shared-log'],
    types: ['copies'],
  },
  admin: { imports: ['protocol', 'auth', 'backup', 'sql', 'metadata', 'coordinator', 'monitor', 'rqlite', 'replica'] },
  jobs: { imports: ['protocol', 'auth', 'backup', 'sql', 'metadata', 'coordinator', 'rqlite', 'replica', 'admin'] },
  query: {
    imports: ['protocol', 'auth', 'sql', 'metadata', 'monitor', 'reader', 'replica', 'admin', 'jobs'],
    types: ['rqlite'],
  },
  // L4
  gateway: { imports: ['protocol', 'client', 'libsql', 'sql'] },
  serving: { imports: ['protocol', 'sql', 'reader', 'client', 'monitor', 'query', 'gateway'] },
  runtime: { imports: ['protocol', 'auth', 'config', 'metadata', 'network', 'ports', 'rqlite', 'sql'] },
  // Private, and bundled into the node and the command.
  join: { imports: ['protocol', 'network', 'runtime'], types: ['config', 'coordinator'] },
  // For development only; not published
  'dev/testkit': { imports: ['.*'] },
  'dev/simulation': { imports: ['base', 'protocol', 'metadata', 'coordinator', 'shared-log'], types: ['rqlite'] },
  'dev/acceptance': { imports: ['.*'] },
  'dev/torture': { imports: ['.*'] },
  'dev/benchmarks': { imports: ['.*'] },
}

/** The folder of a package or an app. */
const PACKAGE = '(?:packages/dev|packages|apps)/(?!dev/)[^/]+'

const anyOf = (names) => `^packages/(${names.join('|')})/`

/** The rules of one row of the table. */
const layerRules = ([name, { imports, types = [] }]) => {
  const from = { path: `^packages/${name}/src/` }
  const allowed = anyOf([name, ...imports, ...types, ...(name === 'protocol' ? [] : ['base'])])
  return [
    {
      name: `layer-${name.replace('/', '-')}`,
      severity: 'error',
      comment: `${name} may import of ours: ${[...imports, ...types.map((type) => `${type} (types)`)].join(', ') || 'nothing'}`,
      from,
      to: { path: '^(packages|apps)/', pathNot: allowed },
    },
    ...(types.length === 0
      ? []
      : [
          {
            name: `types-only-${name.replace('/', '-')}`,
            severity: 'error',
            comment: `${name} knows ${types.join(', ')} by interface: use "import type"`,
            from,
            to: { path: anyOf(types), dependencyTypesNot: ['type-only'] },
          },
        ]),
  ]
}

const PORTABLE_BASE =
  '^packages/base/src/(portable|backoff|decode-text|keyed-limit|lru-map|memoized|network-clock|suggest|suspend-watch|uuid|vector)[.]ts$'

/** Packages that run in browsers or in the simulation: nothing of Node.js in them. */
const noNode = (name, from) =>
  [{ dependencyTypes: ['core'] }, { path: '^packages/base/src/', pathNot: PORTABLE_BASE }].map((to) => ({
    name,
    severity: 'error',
    comment: 'this code runs without Node.js; of base it may import "@dbcluster/base/portable"',
    from,
    to,
  }))

export default {
  forbidden: [
    ...Object.entries(LAYERS).flatMap(layerRules),
    {
      name: 'layer-listed',
      severity: 'error',
      comment: 'a new package needs its row in LAYERS',
      from: { path: '^packages/', pathNot: anyOf(Object.keys(LAYERS)) },
      to: {},
    },
    {
      name: 'coordinator-core-is-pure',
      severity: 'error',
      comment: 'the core decides from protocol, base, metadata and its own files alone',
      from: { path: '^packages/coordinator/src/core/' },
      to: { pathNot: '^packages/(protocol|base|metadata|coordinator/src/core)/', dependencyTypesNot: ['type-only'] },
    },
    {
      name: 'client-core-is-http-only',
      severity: 'error',
      comment: 'an HTTP-only bundle holds no libp2p: load it with import() or import its types',
      from: { path: '^packages/client/src/', pathNot: '^packages/client/src/libp2p' },
      to: { path: '^packages/(network/|client/src/libp2p)', dynamic: false, dependencyTypesNot: ['type-only'] },
    },
    {
      name: 'rqlite-internals-hold-no-policy',
      severity: 'error',
      comment: "internals/ reads and writes rqlite's private formats; the host decides when",
      from: { path: '^packages/rqlite/src/internals/' },
      to: {
        path: '^packages/rqlite/src/',
        pathNot: '/internals/',
      },
    },
    {
      name: 'rqlite-formats-stay-in-internals',
      severity: 'error',
      comment: "only internals/ and the checks of its assumptions know rqlited's file names and BoltDB",
      from: { path: '^packages/rqlite/src/', pathNot: '/(internals/|checks/)' },
      to: { path: '^packages/rqlite/src/internals/(data-directory|bolt-file)[.]ts$' },
    },
    ...noNode('no-node-in-portable-base', { path: PORTABLE_BASE }),
    ...noNode('no-node-in-protocol', { path: '^packages/protocol/src/' }),
    ...noNode('no-node-in-sql', { path: '^packages/sql/src/' }),
    ...noNode('no-node-in-coordinator', { path: '^packages/coordinator/src/' }),
    ...noNode('no-node-in-shared-log-core', { path: '^packages/shared-log/src/core/' }),
    ...noNode('no-node-in-client-core', { path: '^packages/client/src/', pathNot: '^packages/client/src/libp2p' }),
    {
      name: 'apps-stand-alone',
      severity: 'error',
      comment: 'apps are wiring: what two need belongs into a package',
      from: { path: '^apps/([^/]+)/' },
      to: { path: '^apps/', pathNot: '^apps/$1/' },
    },
    {
      name: 'apps-without-testkit',
      severity: 'error',
      comment: 'packages/dev is for development',
      from: { path: '^apps/[^/]+/src/' },
      to: { path: '^packages/dev/' },
    },
    {
      name: 'through-the-front-door',
      severity: 'error',
      comment: 'another package is imported by its name, which leads to what it exports',
      from: { path: `^(${PACKAGE})/` },
      to: { path: '^(packages|apps)/', pathNot: '^$1/', dependencyTypes: ['local'] },
    },
    {
      name: 'src-without-tests',
      severity: 'error',
      comment: 'code does not import tests. The benchmark `costly` measures the cases of a test',
      from: { path: '/src/', pathNot: '[.]test[.]ts$|/bench-costly[.]ts$' },
      to: { path: `^${PACKAGE}/test/|[.]test[.]ts$` },
    },
    {
      name: 'no-cycles',
      severity: 'error',
      comment: 'a cycle has no first file to read; imports of types count too',
      from: { path: '^(packages|apps)/' },
      to: { circular: true },
    },
    {
      name: 'resolvable',
      severity: 'error',
      comment: 'an import that leads nowhere, or past what a package exports',
      from: {},
      to: { couldNotResolve: true },
    },
    {
      name: 'declared',
      severity: 'error',
      comment: 'a dependency stands in the package.json of the package that imports it',
      from: { path: '^(packages|apps)/' },
      to: { dependencyTypes: ['npm-no-pkg', 'npm-unknown'] },
    },
    {
      name: 'no-dev-dependency-in-src',
      severity: 'error',
      comment:
        'what a published package runs is a dependency; apps, private packages and the SDK are bundled, and types may come from devDependencies',
      from: { path: '^(packages|packages/dev)/[^/]+/src/', pathNot: '[.]test[.]ts$|^packages/client/' },
      to: {
        pathNot: anyOf(['base', 'replica', 'admin', 'jobs']),
        dependencyTypes: ['npm-dev'],
        dependencyTypesNot: ['type-only'],
      },
    },
  ],
  options: {
    doNotFollow: { path: ['node_modules'] },
    exclude: { path: ['/dist/', '/fixtures/', '/acceptance/applications/[^/]+/'] },
    tsPreCompilationDeps: true,
    combinedDependencies: false,
    tsConfig: { fileName: 'tsconfig.base.json' },
    enhancedResolveOptions: {
      exportsFields: ['exports'],
      conditionNames: ['@dbcluster/source', 'import', 'node', 'default', 'types'],
      mainFields: ['module', 'main', 'types'],
      extensions: ['.ts', '.tsx', '.js', '.mjs', '.d.ts', '.json'],
    },
  },
}
