import type { Logger } from '@dbcluster/protocol'

/** A logger that passes the messages of its warnings on, and drops all else. */
export const onWarnings = (take: (message: string) => unknown = () => undefined): Logger => ({
  warn: (message) => void take(message),
  ...{ error() {}, info() {}, debug() {} },
  child: () => onWarnings(take),
})
