/** Writes what users meet outside the packages' exports: routes, the wire, commands, configuration, error codes and metrics. */
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { build } from 'esbuild'
import ts from 'typescript'
import { ROOT, run, withTempDir } from '../check-report.mjs'
import { key, object } from './notation.mjs'

/** Runs in a process of its own, bundled with the sources. */
const PROBE = `
import { Command } from 'commander'
import * as config from '../../packages/config/src/index.ts'
import { createGateway, serveGateway } from '../../packages/gateway/src/index.ts'
import * as protocol from '../../packages/protocol/src/index.ts'

const commands = []
const note = (command, path) => {
  const options = command.options.map(({ long, short, required, mandatory, argChoices, envVar }) =>
    ({ names: [long, short, envVar].filter(Boolean), takesValue: required, mandatory, choices: argChoices }))
  const positional = command.registeredArguments.map((one) => ({ name: one.name(), required: one.required }))
  commands.push({ path, options, positional })
  for (const inner of command.commands) for (const name of [inner.name(), ...inner.aliases()]) note(inner, path + ' ' + name)
}
Command.prototype.parseAsync = async function () { note(this, this.name()) }
await import('./src/main.ts')

const logger = { debug() {}, info() {}, warn() {}, error() {} }
const gateway = createGateway()({ transport: {}, logger })
const server = await serveGateway(gateway, { port: 0 })
const openApi = await (await fetch(server.url + '/openapi.json')).json()
await server.close()
const routes = gateway.routes.map(({ method, path }) => ({ method, path }))
const { ClientRequestSchema, NodeMessageSchema, ForwardRequestSchema, ERROR_CODES } = protocol
const wire = { client: ClientRequestSchema, node: NodeMessageSchema, forward: ForwardRequestSchema }
const settings = { node: config.nodeJsonSchema(), gateway: config.gatewayJsonSchema() }
console.log(JSON.stringify({ commands, routes, openApi, wire, settings, errors: ERROR_CODES }))
`

const probe = () =>
  withTempDir(async (dir) => {
    const outfile = join(dir, 'probe.mjs')
    await build({
      stdin: { contents: PROBE, resolveDir: join(ROOT, 'apps/cli') },
      outfile,
      bundle: true,
      format: 'esm',
      platform: 'node',
      conditions: ['@dbcluster/source'],
      banner: { js: "const require = process.getBuiltinModule('node:module').createRequire(import.meta.url);" },
      logLevel: 'error',
    })
    return JSON.parse(run(process.execPath, [outfile]))
  })

/** A text for each kind of interface. What programs give is the parameter of a function. */
export const describeInterfaces = async () => {
  const { commands, routes, openApi, wire, settings, errors } = await probe()
  const given = (schemas) => Object.entries(schemas).map(([name, one]) => [name, `(given: ${fromSchema(one)}) => void`])
  const traits = Object.entries(errors).map(([code, { status, retryable }]) => [
    code,
    `"${status}${retryable ? ', retryable' : ''}"`,
  ])
  const sources = readSources()
  const all = {
    routes: describeRoutes(routes, openApi),
    wire: given(wire),
    commands: [...commands.map(describeCommand), ...['node', 'gateway'].map((app) => describeProgram(app, sources))],
    configuration: given(settings),
    errors: traits,
    metrics: describeMetrics(sources),
  }
  return Object.fromEntries(
    Object.entries(all).map(([kind, members]) => {
      const lines = members.map(([name, type]) => `${key(name)}: ${type}`).sort()
      return [kind, `declare module '${kind}' {\n  const ${kind}: ${object(lines, 0).replaceAll('\n', '\n  ')}\n}\n`]
    }),
  )
}

const field = (name, isRequired, type) => `${key(name)}${isRequired ? '' : '?'}: ${type}`

/** The type of the values that a JSON schema accepts, without their bounds. */
const fromSchema = (schema) => {
  const choices = schema.anyOf ?? schema.oneOf ?? schema.enum?.map((value) => ({ const: value }))
  if (choices) return [...new Set(choices.map(fromSchema))].sort().join(' | ')
  if ('const' in schema) return JSON.stringify(schema.const)
  if (Array.isArray(schema.type)) return fromSchema({ anyOf: schema.type.map((type) => ({ ...schema, type })) })
  if (schema.type === 'array') return `Array<${fromSchema(schema.items ?? {})}>`
  if (schema.type !== 'object') return schema.type === 'integer' ? 'number' : (schema.type ?? 'unknown')
  const fields = Object.entries(schema.properties ?? {}).map(([name, one]) =>
    field(name, schema.required?.includes(name) && !('default' in one), fromSchema(one)),
  )
  const others = Object.values(schema.patternProperties ?? {}).map((one) => `[key: string]: ${fromSchema(one)}`)
  return object([...others.slice(0, 1), ...fields.sort()])
}

const describeRoutes = (routes, { paths, components }) => {
  const described = new Map([['error', fromSchema(components.schemas.Error)]])
  for (const { method, path } of routes.filter((route) => route.method !== 'ALL')) {
    const template = path.replaceAll(/:(\w+)/g, '{$1}')
    const { parameters = [], requestBody, responses } = paths[template]?.[method.toLowerCase()] ?? {}
    const inputs = parameters
      .map((one) => components.parameters[one.$ref?.split('/').at(-1)] ?? one)
      .map(({ name, required, schema }) => field(name, required, fromSchema(schema)))
    const content = (body) => Object.values(body?.content ?? {}).map(({ schema }) => schema)
    const [body] = content(requestBody)
    const [answer = {}] = content(responses?.[200])
    const request = object(body === undefined ? inputs : [...inputs, field('body', true, fromSchema(body))])
    described.set(`${method} ${template}`, `(request: ${request}) => ${fromSchema(answer)}`)
  }
  return [...described]
}

const describeCommand = ({ path, options, positional }) => {
  const flags = options.flatMap(({ names, takesValue, mandatory, choices }) => {
    const type = choices ? fromSchema({ enum: choices }) : takesValue ? 'string' : 'true'
    return names.map((name, index) => field(name, mandatory && index === 0, type))
  })
  const others = positional.map(({ name, required }) => field(`_${name.replaceAll(/\W/g, '_')}`, required, 'string'))
  return [path, `(${[`flags: ${object(flags.sort())}`, ...others].join(', ')}) => void`]
}

/** The sources of the published packages and of the apps that may name a flag or a metric. */
const readSources = () =>
  ['packages', 'apps']
    .flatMap((parent) => readdirSync(join(ROOT, parent)).map((name) => `${parent}/${name}`))
    .filter((folder) => existsSync(join(ROOT, folder, 'package.json')))
    .filter(
      (folder) => folder.startsWith('apps') || !JSON.parse(readFileSync(join(ROOT, folder, 'package.json'))).private,
    )
    .flatMap((folder) =>
      readdirSync(join(ROOT, folder, 'src'), { recursive: true })
        .filter((file) => file.endsWith('.ts'))
        .map((file) => readFileSync(join(ROOT, folder, 'src', file), 'utf8'))
        .filter((text) => /parseArgs\(|'dbcluster_/.test(text))
        .map((text) => ({ folder, nodes: nodesOf(ts.createSourceFile('a.ts', text, ts.ScriptTarget.Latest, true)) })),
    )

const nodesOf = (node) => [node, ...node.getChildren().flatMap(nodesOf)]
const propertyOf = (node, name) => node?.properties?.find((one) => one.name?.text === name)?.initializer

/** A node and a gateway give their flags to `parseArgs` of Node.js. */
const describeProgram = (app, sources) => {
  const options = sources
    .filter(({ folder }) => folder === `apps/${app}` || folder.startsWith('packages'))
    .flatMap(({ nodes }) => nodes.filter((node) => ts.isCallExpression(node) && node.expression.text === 'parseArgs'))
    .flatMap((call) => propertyOf(call.arguments[0], 'options')?.properties ?? [])
    .map(({ name, initializer }) => {
      const short = propertyOf(initializer, 'short')
      const names = [`--${name.text}`, ...(short ? [`-${short.text}`] : [])]
      return { names, takesValue: propertyOf(initializer, 'type').text === 'string' }
    })
  return describeCommand({ path: app, options, positional: [] })
}

/** A metric is a text that begins with `dbcluster_`; its labels stand beside it. */
const describeMetrics = (sources) =>
  sources
    .flatMap(({ nodes }) => nodes.filter((node) => ts.isStringLiteral(node) && /^dbcluster_\w+$/.test(node.text)))
    .map(({ text, parent }) => {
      // The options of prom-client have the labels, or else the third argument of the monitor's instruments.
      const third = parent.arguments?.[2]
      const labels =
        (propertyOf(parent.parent, 'labelNames') ?? third)?.elements ?? [propertyOf(third, 'label') ?? []].flat()
      return [text, object(labels.map((label) => field(label.text, true, 'string')))]
    })
