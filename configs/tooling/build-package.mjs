/**
 * Builds packages and what they need, where something has changed: `node build-package.mjs NAME...`. Without a name it
 * builds the package whose script runs it, which is the `prepack` of every package.
 */
import './bootstrap/check-node-version.mjs'
import { build } from './bootstrap/build.mjs'
import { pnpmEnvironment } from './bootstrap/pnpm.mjs'

const names = process.argv.slice(2)
process.exitCode = await build(names.length > 0 ? names : [process.env.npm_package_name], await pnpmEnvironment())
