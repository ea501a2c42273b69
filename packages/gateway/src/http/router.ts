import { DbClusterError, type ErrorBody } from '@dbcluster/protocol'
import { TrieRouter } from 'hono/router/trie-router'
import { suggest } from '../request/suggest.js'
import type { HttpRequest, HttpResponse } from './request.js'

/** An address that is served. */
export interface Route {
  readonly method: string
  /** May have placeholders: `/v1/keys/{id}` or `/db/:database/v2`. Metrics and logs name the route by it. */
  readonly path: string
  /** @throws DbClusterError */
  handle(request: HttpRequest): Promise<HttpResponse>
  /** Writes the body of an answer that tells of an error. @default as the API documents it */
  writeError?(error: ErrorBody): string
}

/** The route of a request, and what its URL says beyond that. */
export interface Found extends Pick<HttpRequest, 'search' | 'pathValues'> {
  readonly route: Route
}

const SHOWN_MAX_CHARS = 120

/** The path of a route as Hono has it. */
export const honoPath = ({ path }: Pick<Route, 'path'>): string => path.replaceAll(/\{(\w+)\}/g, ':$1')

/** Finds the route of a request without Hono's own way to handlers; undefined for an address that takes more than a look. */
export const createRouter = (routes: readonly Route[]): ((method: string, url: string) => Found | undefined) => {
  const withoutPlaceholders = new Map<string, Route>()
  const router = new TrieRouter<Route>()
  for (const route of routes) {
    const path = honoPath(route)
    if (path.includes(':')) router.add(route.method, path, route)
    else withoutPlaceholders.set(`${route.method} ${path}`, route)
  }
  return (method, url) => {
    const at = url.indexOf('?')
    const path = at < 0 ? url : url.slice(0, at)
    const search = at < 0 ? '' : url.slice(at)
    const known = withoutPlaceholders.get(`${method} ${path}`)
    if (known !== undefined) return { route: known, search, pathValues: {} }
    const [[[route, pathValues] = []]] = router.match(method, path) as [[Route, Record<string, string>][]]
    return route === undefined || path.includes('%') ? undefined : { route, search, pathValues: { ...pathValues } }
  }
}

/** Routes for all that no other one serves: they say what is wrong with the address. */
export const refusingRoutes = (
  routes: readonly Route[],
): { readonly ofPaths: readonly Route[]; readonly other: Route } => {
  // A database may have any name, so other methods on its path are no known route.
  const paths = [...new Set(routes.map(honoPath))].filter((path) => !path.includes(':'))
  const ofPaths = paths.map((path): Route => {
    const methods = routes.filter((route) => route.path === path).map(({ method }) => method)
    return {
      method: 'ALL',
      path,
      handle: ({ incoming }) => Promise.reject(methodNotAllowed(incoming.method ?? '', path, methods)),
    }
  })
  const handle: Route['handle'] = ({ incoming: { url = '' } }) => Promise.reject(routeNotFound(pathOf(url), paths))
  return { ofPaths, other: { method: 'ALL', path: 'unknown', handle } }
}

const methodNotAllowed = (method: string, path: string, methods: readonly string[]): DbClusterError => {
  const allow = methods.join(', ')
  return new DbClusterError('METHOD_NOT_ALLOWED', `${path} does not support ${method.slice(0, 20)}`, {
    hint: `use ${allow}`,
    details: { allow },
  })
}

/** Names the path that may have been meant. */
const routeNotFound = (path: string, known: readonly string[]): DbClusterError => {
  const suggestion = suggest(path.replace(/\/+$/, ''), known) ?? suggest(`/v1/database${path}`, known)
  return new DbClusterError('ROUTE_NOT_FOUND', `there is nothing at ${path.slice(0, SHOWN_MAX_CHARS)}`, {
    hint: suggestion === undefined ? 'see /docs for the endpoints' : `did you mean ${suggestion}?`,
  })
}

const pathOf = (url: string): string => {
  const [path = ''] = url.split('?', 1)
  try {
    return decodeURIComponent(path)
  } catch {
    return path
  }
}
