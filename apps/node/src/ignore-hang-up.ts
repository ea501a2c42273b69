/** SIGHUP makes a node reload, and may reach its children too. They end with the node, and never by that signal. */
export const ignoreHangUp = (): void => void process.on('SIGHUP', () => undefined)
