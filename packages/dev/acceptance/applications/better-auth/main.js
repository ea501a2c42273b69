/** Better Auth migrates twice, the second time for its plugins. Users then sign up, sign in and form an organization. */
import assert from 'node:assert/strict'
import { createClient } from '@libsql/client'
import { LibsqlDialect } from '@libsql/kysely-libsql'
import { betterAuth } from 'better-auth'
import { getMigrations } from 'better-auth/db/migration'
import { admin, organization, twoFactor, username } from 'better-auth/plugins'
import { compare } from './compare.js'

const password = 'correct horse battery'
const ORGANIZATIONS = { teams: { enabled: true }, requireEmailVerificationOnInvitation: false }

await compare(
  async (config, see) => {
    const client = createClient(config)
    const install = async (plugins) => {
      const options = {
        baseURL: 'http://127.0.0.1',
        secret: 'only-for-this-test-8f3a61c07d5e49b2',
        telemetry: { enabled: false },
        database: { dialect: new LibsqlDialect({ client }), type: 'sqlite', transaction: true },
        advanced: { database: { generateId: () => crypto.randomUUID() } },
        emailAndPassword: { enabled: true },
        user: { deleteUser: { enabled: true } },
        plugins,
      }
      const plan = await getMigrations(options)
      see('plan', await plan.compileMigrations())
      await plan.runMigrations()
      const { toBeCreated, toBeAdded } = await getMigrations(options)
      assert.deepEqual([toBeCreated, toBeAdded], [[], []])
      return betterAuth(options).api
    }
    const first = await install([])
    for (const name of ['ann', 'bob'])
      see('sign-up', await first.signUpEmail({ body: { name, email: `${name}@example.com`, password } }))

    const api = await install([admin(), organization(ORGANIZATIONS), twoFactor(), username()])
    const signIn = async (name) => {
      const { headers } = await api.signInEmail({
        body: { email: `${name}@example.com`, password },
        returnHeaders: true,
      })
      return new Headers({ cookie: headers.getSetCookie()[0].split(';')[0] })
    }
    const [ann, bob] = [await signIn('ann'), await signIn('bob')]
    await assert.rejects(signIn('nobody'), /Invalid email or password/)
    await api.updateUser({ headers: ann, body: { username: 'annie' } })
    see('session', await api.getSession({ headers: ann }))

    const { id: organizationId } = await api.createOrganization({ headers: ann, body: { name: 'Shop', slug: 'shop' } })
    const body = { organizationId, email: 'bob@example.com', role: 'member' }
    const { id: invitationId } = await api.createInvitation({ headers: ann, body })
    see('accepted', await api.acceptInvitation({ headers: bob, body: { invitationId } }))
    const members = async () => (await api.listMembers({ headers: ann, query: { organizationId } })).total
    assert.equal(await members(), 2)
    await api.deleteUser({ headers: bob, body: { password } })
    assert.equal(await members(), 1)
    await api.signOut({ headers: ann })
    assert.equal(await api.getSession({ headers: ann }), null)
    client.close()
  },
  { replica: true, random: /^(token|password|membershipKey)$/ },
)
