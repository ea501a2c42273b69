/** With DBCLUSTER_WRITE_FIXTURES=1, this runs one node instead of three, and writes the fixtures of `../stored-data.test.ts`. Select a release with `-t`. */
import { earlierRelease, inTurn, PLAYS_ALL } from '@dbcluster/testkit'
import { test } from '@jest/globals'
import { expectCopies } from '../suites/stored-copies.js'
import { COPIED, ENCRYPTED, expectData, FORMATS, saveFixture, writeData } from '../suites/stored-data.js'
import { expectFeatures, writeFeatures } from '../suites/stored-features.js'
import { expectHistories, writeHistories } from '../suites/stored-history.js'
import { expectLives, writeLives } from '../suites/stored-lives.js'
import { expectSleepers, writeCopied, writeSleepers } from '../suites/stored-sleepers.js'
import { createStoredNetwork } from '../support/stored-network.js'

const writesFixtures = process.env.DBCLUSTER_WRITE_FIXTURES === '1'

// The fixtures of all formats open in each run, with their stores. So the first variant adds only the stop of three nodes.
test.each(writesFixtures ? [...FORMATS] : inTurn(FORMATS, FORMATS.length - 1))(
  'nodes of $commit are killed, and today’s open and copy all that they wrote',
  async ({ format, commit }) => {
    const contents = PLAYS_ALL ? format : 2
    const release = await earlierRelease(commit)
    const network = await createStoredNetwork(writesFixtures ? 1 : 3, {
      hasStore: format >= 3,
      sets: ['log.level=info'],
    })
    try {
      await writeData(await network.start(release), contents)
      if (contents >= 3) await writeHistories(network, { release, hasPacks: format >= 4 })
      if (contents >= 4) await writeFeatures(network.access)
      if (contents >= 5) await writeSleepers(network)
      if (contents >= 6) await writeLives(network)
      await network.kill()
      if (writesFixtures) saveFixture(network, format)
      const http = await network.start()
      await expectData(http, contents)
      if (contents >= 3) await expectHistories(network.access)
      if (contents >= 4) await expectFeatures(network.access)
      if (contents >= 5) await expectSleepers(network)
      if (contents >= 6) await expectLives(network)
      if (!writesFixtures) await expectCopies(network, http)
    } finally {
      await network.dispose()
    }
  },
)

if (PLAYS_ALL)
  test.each([ENCRYPTED])(
    'a node of $commit is killed, and today’s goes on with its encrypted store',
    async ({ format, commit, variant }) => {
      const network = await createStoredNetwork(1, { hasStore: true, isEncrypted: true })
      try {
        const release = await earlierRelease(commit)
        await network.start(release)
        await writeHistories(network, { release, hasPacks: true })
        await network.kill()
        if (writesFixtures) saveFixture(network, format, variant)
        await network.start()
        await expectHistories(network.access)
      } finally {
        await network.dispose()
      }
    },
  )

if (writesFixtures)
  test.each([COPIED])(
    'nodes of $commit copy the replicas of a drained node',
    async ({ format, commit, variant, nodes }) => {
      const release = await earlierRelease(commit)
      const sets = [`database.replication_factor=${nodes}`, 'database.balance=false']
      const network = await createStoredNetwork(nodes + 1, { sets })
      try {
        await network.start(release)
        await writeCopied(network, release)
        await network.kill()
        saveFixture({ ...network, nodes: network.nodes.slice(0, nodes) }, format, variant)
      } finally {
        await network.dispose()
      }
    },
  )
