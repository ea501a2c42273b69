import { readdir, readFile } from 'node:fs/promises'
import { extname, join } from 'node:path'
import { promisify } from 'node:util'
import { gzip } from 'node:zlib'
import { unlessMissing } from '@dbcluster/base'
import { DbClusterError } from '@dbcluster/protocol'
import type { HttpRequest, HttpResponse } from '../request/request.js'
import type { PublicRoute } from '../request/route.js'

const INDEX = 'index.html'

const TYPES: Readonly<Record<string, string>> = {
  '.html': 'text/html; charset=UTF-8',
  '.js': 'text/javascript; charset=UTF-8',
  '.css': 'text/css; charset=UTF-8',
  '.svg': 'image/svg+xml',
  '.txt': 'text/plain; charset=UTF-8',
}

/** The pages may load only their own files, connect only to this server, and never parse strings as HTML. */
const POLICY = [
  "default-src 'none'",
  "script-src 'self'",
  "style-src 'self'",
  "img-src 'self'",
  "connect-src 'self'",
  "base-uri 'none'",
  "form-action 'none'",
  "frame-ancestors 'none'",
  "require-trusted-types-for 'script'",
  "trusted-types 'none'",
].join('; ')

interface File {
  readonly plain: Uint8Array
  readonly zipped: Uint8Array
}

/**
 * Serves the built dashboard: its page at `/`, and its other files at `/assets/`. The first request reads the
 * directory.
 * @param fallback the response for `/` if the directory has no page, as in a program that was bundled without it
 */
export const createDashboard = (directory: string, fallback: HttpResponse): readonly PublicRoute[] => {
  let reading: Promise<ReadonlyMap<string, File>> | undefined
  const handle = async (name: string, request: HttpRequest): Promise<HttpResponse | undefined> => {
    reading ??= readFiles(directory).catch((error: unknown) => {
      reading = undefined
      throw error
    })
    const file = (await reading).get(name)
    return file && send(name, file, request)
  }
  return [
    { method: 'GET', path: '/', handle: async (request) => (await handle(INDEX, request)) ?? fallback },
    {
      method: 'GET',
      path: '/assets/{file}',
      handle: async (request) => {
        const { file = '' } = request.pathValues
        const found = file === INDEX ? undefined : await handle(file, request)
        if (found !== undefined) return found
        throw new DbClusterError('ROUTE_NOT_FOUND', `the dashboard has no file ${JSON.stringify(file.slice(0, 60))}`, {
          hint: 'the server may have been upgraded: load the page again',
        })
      },
    },
  ]
}

/** Reads all files into memory, so that no path from a request reaches the file system. */
const readFiles = async (directory: string): Promise<ReadonlyMap<string, File>> => {
  const names = (await unlessMissing(readdir(directory))) ?? []
  const files = new Map<string, File>()
  for (const name of names.filter((file) => extname(file) in TYPES)) {
    const plain = await readFile(join(directory, name))
    files.set(name, { plain, zipped: await promisify(gzip)(plain, { level: 9 }) })
  }
  return files
}

const send = (name: string, { plain, zipped }: File, { headers }: HttpRequest): HttpResponse => {
  const isZipped = /(?:^|,)\s*gzip(?!\s*;\s*q=0(?:\.0*)?\s*(?:,|$))/.test(headers.get('accept-encoding') ?? '')
  // Scripts and styles have the hash of their content in their names.
  const isHashed = /-[A-Z0-9]{8}\.\w+$/.test(name)
  return {
    status: 200,
    headers: {
      'content-type': TYPES[extname(name)] ?? '',
      'content-security-policy': POLICY,
      'cache-control': isHashed ? 'public, max-age=31536000, immutable' : 'no-store',
      vary: 'Accept-Encoding',
      ...(isZipped && { 'content-encoding': 'gzip' }),
    },
    body: isZipped ? zipped : plain,
  }
}
