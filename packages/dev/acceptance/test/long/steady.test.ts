import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { PLAYS_ALL, REPEAT, startTestCluster, type TestCluster } from '@dbcluster/testkit'
import { afterAll, beforeAll } from '@jest/globals'
import { ACCESS_INIT, describeAccess } from '../suites/access.js'
import { describeManyCreations } from '../suites/creation.js'
import { describeHttps } from '../suites/https.js'
import { describeKeySets } from '../suites/key-sets.js'
import { describeNarrowTokens } from '../suites/narrow-tokens.js'
import { describeSharedTexts } from '../suites/shared-texts.js'
import { describeValuesModel } from '../suites/values-model.js'
import { type KeySetIssuer, startKeySetIssuer } from '../support/key-set-issuer.js'

/** The issuers publish their keys here, before the cluster has a directory. */
const directory = mkdtempSync(join(tmpdir(), 'dbcluster-keys-'))
let issuers: { readonly byUrl: KeySetIssuer; readonly byFile: KeySetIssuer }

/** Three nodes and a gateway that nothing happens to; `../steady.test.ts` has the rest. */
let cluster: TestCluster
beforeAll(async () => {
  const keySetFile = join(directory, 'keys.json')
  issuers = {
    byUrl: await startKeySetIssuer(join(directory, 'unused.json')),
    byFile: await startKeySetIssuer(keySetFile),
  }
  cluster = await startTestCluster({
    ...ACCESS_INIT,
    jwt: [...ACCESS_INIT.jwt, ...[issuers.byUrl.url, keySetFile].map((jwks) => ({ algorithm: 'EdDSA', jwks }))],
    sets: [...ACCESS_INIT.sets, 'http.listen=127.0.0.1:0', 'http.processes=2'],
  })
})
afterAll(async () => {
  await Promise.allSettled([cluster?.stop(), issuers?.byUrl.close(), issuers?.byFile.close()])
  rmSync(directory, { recursive: true })
})

const the = (): TestCluster => cluster

// First, because it measures the gateway and expects that no file comes or goes.
describeAccess(the)
describeKeySets(the, () => issuers)
describeHttps(the)
describeManyCreations(the)
describeNarrowTokens(the)
describeSharedTexts(the)
// In CI, `../steady.test.ts` plays this model.
if (PLAYS_ALL) describeValuesModel(the, { rounds: REPEAT, seedsPerRound: 20 })
