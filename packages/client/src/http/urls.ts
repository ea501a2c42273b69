import { DbClusterError } from '@dbcluster/protocol/client'

/** The addresses of nodes or gateways of one network: one, a list, or a text with commas between them. */
export type Urls = string | URL | readonly (string | URL)[]

/** A network has at most this many nodes. */
const URLS_MAX = 64

/** The URLs without repeats, and without a slash at the end. @throws DbClusterError `CONFIG_INVALID` */
export const checkUrls = (urls: Urls): readonly string[] => {
  // A path may have a comma too.
  const all = [urls].flat().flatMap((url) => String(url).split(/,\s*(?=https?:)/i))
  if (all.length === 0 || all.length > URLS_MAX) throw invalid(`there are ${all.length} URLs, and not 1 to ${URLS_MAX}`)
  return [...new Set(all.map(checkUrl))]
}

const checkUrl = (text: string): string => {
  let url: URL | undefined
  try {
    url = new URL(text)
  } catch {}
  if (url === undefined || !/^https?:$/.test(url.protocol) || url.search || url.hash || url.host.includes(','))
    throw invalid(`${JSON.stringify(text)} is not the URL of a gateway`)
  return (url.origin + url.pathname).replace(/\/+$/, '')
}

const invalid = (message: string): DbClusterError =>
  new DbClusterError('CONFIG_INVALID', message, {
    hint: "use one like 'http://gateway:8080', or several like 'http://a:8080,http://b:8080'",
  })
