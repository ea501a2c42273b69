import { Option } from 'commander'
import { integerOption } from './terminal/options.js'

/** @deprecated `dev --gateway-port` is `dev --port`. */
export const gatewayPortOption = (): Option =>
  new Option('--gateway-port <port>').argParser(integerOption(1, 65_535)).conflicts('port').hideHelp()

/** @deprecated `keys make|show|rotate --dir` names the directory with the keys, and `--data-dir` the one above it. */
export const keysDirOption = (): Option => new Option('--dir <directory>').hideHelp()

/** @deprecated `dev --set gateway.KEY=VALUE` is `dev --set http.KEY=VALUE`: the nodes serve the API themselves. */
export const fromGatewaySet = (set: string): string => set.replace(/^gateway\./, 'http.')
