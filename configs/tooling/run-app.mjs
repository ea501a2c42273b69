/** `pnpm --filter node start [--] [options]`: builds the app where something has changed, then becomes it. */
import './bootstrap/check-node-version.mjs'
import { becomeApp } from './bootstrap/become-app.mjs'
import { build } from './bootstrap/build.mjs'
import { pnpmEnvironment } from './bootstrap/pnpm.mjs'

const [name, ...options] = process.argv.slice(2)
const code = await build([name], await pnpmEnvironment())
if (code !== 0) process.exit(code)
await becomeApp(
  name,
  options.filter((option, at) => !(at === 0 && option === '--')),
)
