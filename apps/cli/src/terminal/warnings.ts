import type { Logger } from '@dbcluster/protocol'

/** Creates a logger that passes each warning message to `take`, and discards all other log levels. */
export const onWarnings = (take: (message: string) => unknown = () => undefined): Logger => ({
  warn: (message) => void take(message),
  ...{ error() {}, info() {}, debug() {} },
  child: () => onWarnings(take),
})
