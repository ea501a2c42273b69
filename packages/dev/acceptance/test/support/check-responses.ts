import { subscribe, unsubscribe } from 'node:diagnostics_channel'
import { checkResponses } from '@dbcluster/gateway/test-responses'
import { SERVER_STARTS, type ServerStart } from '@dbcluster/testkit'
import { afterAll } from '@jest/globals'

/** By origin: whether the last node or gateway that started there is of this release. */
const isCurrent = new Map<string, boolean>()

const onStart = (message: unknown): void => {
  const { url, isEarlierRelease } = message as ServerStart
  isCurrent.set(new URL(url).origin, !isEarlierRelease)
}

subscribe(SERVER_STARTS, onStart)
afterAll(() => void unsubscribe(SERVER_STARTS, onStart))
checkResponses((origin) => isCurrent.get(origin) === true)
