import { createHash, randomBytes, timingSafeEqual } from 'node:crypto'
import type { IncomingHttpHeaders } from 'node:http'
import { checkAppName, DbClusterError } from '@dbcluster/protocol'

/** Any port, because an SSH tunnel may have another one. */
const LOOPBACK_HOST = /^(?:localhost|127\.0\.0\.1|\[::1\])(?::\d{1,5})?$/i

const digest = (text: string): Buffer => createHash('sha256').update(text).digest()

/** Other accounts of the machine reach loopback too, so each request must bring this. It exists only in this process. */
export class Secret {
  readonly text = randomBytes(32).toString('base64url')

  /**
   * The app that a credential names: it is `SECRET` or `APP:SECRET`, as the SDK's option `app` sends it.
   * @throws DbClusterError `UNAUTHENTICATED`, `INVALID_NAME`
   */
  appOf(credential = ''): string | undefined {
    const at = credential.indexOf(':')
    if (timingSafeEqual(digest(credential.slice(at + 1)), digest(this.text)))
      return at < 0 ? undefined : checkAppName(credential.slice(0, at))
    throw new DbClusterError('UNAUTHENTICATED', 'this is not the secret of this dashboard', {
      hint: 'open the link that `dbcluster dashboard` or `npm start` printed; each start prints a new one',
    })
  }
}

/**
 * Refuses pages of other sites, also of those whose name was pointed at 127.0.0.1.
 * @throws DbClusterError `FORBIDDEN`
 */
export const checkOrigin = ({ host = '', origin }: IncomingHttpHeaders): void => {
  if (!LOOPBACK_HOST.test(host)) {
    throw new DbClusterError(
      'FORBIDDEN',
      `the dashboard does not answer for the host ${JSON.stringify(host.slice(0, 80))}`,
      {
        hint: 'open it at localhost, 127.0.0.1 or [::1]; from another machine, use an SSH tunnel',
      },
    )
  }
  if (origin === undefined || origin.toLowerCase() === `http://${host.toLowerCase()}`) return
  throw new DbClusterError('FORBIDDEN', `the dashboard does not answer pages of ${JSON.stringify(origin.slice(0, 80))}`)
}
