/**
 * Builds packages and what they need, where something has changed: `node build-package.mjs NAME...` or `--all`. Without
 * an argument it builds the package whose script runs it, which is the `prepack` of every library.
 */
import './bootstrap/check-node-version.mjs'
import { build } from './bootstrap/build.mjs'
import { pnpmEnvironment } from './bootstrap/pnpm.mjs'

const given = process.argv.slice(2)
const names = given.length > 0 ? given.filter((name) => name !== '--all') : [process.env.npm_package_name]
process.exitCode = await build(names, await pnpmEnvironment())
