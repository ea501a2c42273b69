/** Reads what the gateway serves, by bundling and running its sources. It opens no port. */
import { createRequire } from 'node:module'
import { pathToFileURL } from 'node:url'
import { compileFunction } from 'node:vm'
import { build } from 'esbuild'

const ENTRY = `
export { ERROR_CODES } from '@dbcluster/protocol'
export { ENDPOINTS } from './endpoints/all.ts'
export { FILE_ENDPOINTS } from './endpoints/files.ts'
export { createGateway } from './gateway.ts'`

/**
 * Returns `routes` (all of them, as texts such as `GET /v1/keys/{id}`), the `endpoints` of operations, the `fileEndpoints`, and `errorCodes`.
 * The gateway imports generated files, so write those first.
 */
export const readGateway = async (resolveDir) => {
  const { outputFiles } = await build({
    stdin: { contents: ENTRY, resolveDir },
    bundle: true,
    write: false,
    format: 'cjs',
    platform: 'node',
    conditions: ['@dbcluster/source'],
    define: { 'import.meta.url': JSON.stringify(pathToFileURL(`${resolveDir}/`)) },
  })
  const module = {}
  compileFunction(outputFiles[0].text, ['module', 'require'])(module, createRequire(`${resolveDir}/`))
  const { createGateway, ENDPOINTS, FILE_ENDPOINTS, ERROR_CODES } = module.exports
  const routes = createGateway()({ transport: {}, logger: console })
    // The method `ALL` marks middleware, and the responses to a wrong method.
    .routes.filter(({ method }) => method !== 'ALL')
    .map(({ method, path }) => `${method} ${path.replaceAll(/:(\w+)/g, '{$1}')}`)
  return { routes, endpoints: ENDPOINTS, fileEndpoints: FILE_ENDPOINTS, errorCodes: ERROR_CODES }
}
