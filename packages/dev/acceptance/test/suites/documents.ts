import { readFileSync } from 'node:fs'
import { format } from 'node:util'
import * as sdk from '@dbcluster/client'
import type { TestCluster } from '@dbcluster/testkit'
import { describe, expect, test } from '@jest/globals'

const AsyncFunction = (async () => undefined).constructor as new (
  ...source: string[]
) => (...values: unknown[]) => Promise<void>

/** The first database of a cluster takes a second, and much longer on a busy machine. */
const PATIENCE_MS = 60_000

/** The `js` blocks of a document as one program: a reader pastes them into one file, one after the other. */
const programOf = (file: string): string =>
  [...readFileSync(new URL(`../../../../../${file}`, import.meta.url), 'utf8').matchAll(/^```js\n(.*?)^```$/gms)]
    .map(([, code]) => code)
    .join('\n')

/** What each `console.log` prints, by the comment behind it. */
const promisedBy = (program: string): unknown[] =>
  [...program.matchAll(/console\.log\(.*\)(?: \/\/ (.+))?$/gm)].map(([, text]) => text ?? expect.any(String))

/** The examples of the documents run as they stand. `key` is of an app that no other test uses. */
export const describeDocuments = (of: () => TestCluster, key: string): void =>
  describe('the examples', () => {
    test.each(['README.md', 'packages/client/README.md', 'docs/sdk.md'])(
      'of %s run and print what they say',
      async (file) => {
        const { gateway, keys } = of()
        const program = programOf(file)
        const printed: string[] = []
        const run = new AsyncFunction(
          'sdk',
          'process',
          'console',
          program
            .replaceAll(/^import (\{.+\}) from '@dbcluster\/client'$/gm, 'const $1 = sdk')
            .replaceAll('http://127.0.0.1:8080', gateway.url),
        )
        await run(sdk, { env: { KEY: keys[key] } }, { log: (...values: unknown[]) => printed.push(format(...values)) })
        expect(printed).not.toEqual([])
        expect(printed).toEqual(promisedBy(program))
      },
      PATIENCE_MS,
    )
  })
