import { DbClusterError } from '@dbcluster/protocol'
import { RECOMMENDED_RQLITE } from '@dbcluster/rqlite'

/** GitHub's description of the recommended release. Each of its `assets` has a `digest` such as `sha256:…`, or null. */
export const RELEASE_API = `https://api.github.com/repos/rqlite/rqlite/releases/tags/v${RECOMMENDED_RQLITE}`

const ANSWER_WITHIN_MS = 30_000
const HINT = 'nothing was installed. Add --sha256 with the checksum of this archive, from a source that you trust'

/**
 * Checks that a file of the release has this checksum.
 * @throws DbClusterError `FILE_INVALID` if none has, or if the list cannot be read; and the reason of the signal
 */
export const requirePublished = async (sha256: string, url: string, interrupted: AbortSignal): Promise<void> => {
  const release = `rqlite ${RECOMMENDED_RQLITE}`
  const digests = await digestsAt(url, interrupted).catch((cause: Error) => {
    interrupted.throwIfAborted()
    const { message } = (cause.cause ?? cause) as Error
    throw new DbClusterError('FILE_INVALID', `cannot get the checksums of ${release} from ${url}: ${message}`, {
      hint: HINT,
      cause,
    })
  })
  if (digests.includes(`sha256:${sha256}`)) return
  throw new DbClusterError('FILE_INVALID', `the checksum ${sha256} is not among those that ${release} publishes`, {
    hint: HINT,
  })
}

const digestsAt = async (url: string, interrupted: AbortSignal): Promise<readonly unknown[]> => {
  const response = await fetch(url, { signal: AbortSignal.any([interrupted, AbortSignal.timeout(ANSWER_WITHIN_MS)]) })
  const text = await response.text()
  if (!response.ok) throw new Error(`the server answered with ${response.status}`)
  const { assets } = JSON.parse(text) as { readonly assets: readonly { readonly digest?: unknown }[] }
  return assets.map(({ digest }) => digest)
}
