import { suggest } from '@dbcluster/base'
import { DbClusterError } from '@dbcluster/protocol'
import { honoPath, type PublicRoute, type Route } from '../request/route.js'

const SHOWN_MAX_CHARS = 120

/** Creates a route for each known path that responds 405 to the methods that no other route serves. */
export const createWrongMethodRoutes = (routes: readonly Route[]): readonly PublicRoute[] =>
  fixedPaths(routes).map((path) => {
    const allow = routes
      .filter((route) => route.path === path)
      .map(({ method }) => method)
      .join(', ')
    return {
      method: 'ALL',
      path,
      handle: async ({ method }) => {
        throw new DbClusterError('METHOD_NOT_ALLOWED', `${path} does not support ${method.slice(0, 20)}`, {
          hint: `use ${allow}`,
          details: { allow },
        })
      },
    }
  })

/** Creates the route that responds 404 to unknown paths, and suggests a similar known path. */
export const createNotFoundRoute = (routes: readonly Route[]): PublicRoute => {
  const known = fixedPaths(routes)
  return {
    method: 'ALL',
    path: 'unknown',
    handle: async ({ path }) => {
      const suggestion = suggest(path.replace(/\/+$/, ''), known) ?? suggest(`/v1/database${path}`, known)
      throw new DbClusterError('ROUTE_NOT_FOUND', `there is nothing at ${path.slice(0, SHOWN_MAX_CHARS)}`, {
        hint: suggestion === undefined ? 'see /docs for the endpoints' : `did you mean ${suggestion}?`,
      })
    },
  }
}

/** Paths with placeholders are left out: a misspelt endpoint would match one, and must get a 404. */
const fixedPaths = (routes: readonly Route[]): readonly string[] =>
  [...new Set(routes.map(honoPath))].filter((path) => !path.includes(':'))
