import { describeConformance } from '@dbcluster/client/conformance'
import { startTestCluster, type TestCluster } from '@dbcluster/testkit'
import { afterAll, beforeAll } from '@jest/globals'
import { describeCreation } from './suites/creation.js'
import { describeCredentials, JWT_SECRET } from './suites/credentials.js'
import { describeDocuments } from './suites/documents.js'
import { describeEndpoints } from './suites/endpoints.js'
import { describeSchemaMigrations } from './suites/schema-migrations.js'
import { describeShortReads } from './suites/short-reads.js'
import { describeValuesModel } from './suites/values-model.js'

/** Three nodes and a gateway that nothing happens to. */
let cluster: TestCluster
beforeAll(async () => {
  cluster = await startTestCluster({
    sets: ['http.listen=127.0.0.1:0', 'http.processes=1'],
    jwtSecret: JWT_SECRET,
    keys: {
      other: { app: 'other', scope: 'admin' },
      documents: { app: 'documents', scope: 'admin' },
      reader: { app: 'demo', scope: 'read' },
      writer: { app: 'demo', scope: 'write' },
      narrow: { app: 'demo', scope: 'write', databases: ['users'] },
    },
  })
})
afterAll(() => cluster?.stop())

const the = (): TestCluster => cluster

describeEndpoints(the)
describeCreation(the)
describeCredentials(the)
describeDocuments(the, 'documents')
describeSchemaMigrations(the)
describeShortReads(the)
describeValuesModel(the, { rounds: 1, seedsPerRound: 8 })
describeConformance('the SDK over libp2p', async () => cluster.client())
describeConformance('the SDK over HTTP', async () => cluster.httpClient())
