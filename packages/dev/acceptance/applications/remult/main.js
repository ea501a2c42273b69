/** Remult creates and extends its tables, and uses relations, aggregates and transactions. */
import assert from 'node:assert/strict'
import { createClient } from '@libsql/client'
import { describeClass, Entity, Fields, Relations, Remult, SqlDatabase } from 'remult'
import { migrate } from 'remult/migrations'
import { TursoDataProvider } from 'remult/remult-turso'
import { compare, embedded } from './compare.js'

const entitiesOf = (version) => {
  class Customer {}
  class Order {}
  describeClass(Customer, Entity('customers'), {
    id: Fields.autoIncrement(),
    name: Fields.string(),
    createdAt: Fields.createdAt(),
    orders: Relations.toMany(() => Order, 'customerId'),
    ...(version > 1 && { tags: Fields.json({ allowNull: true }), active: Fields.boolean() }),
  })
  describeClass(Order, Entity('orders'), {
    id: Fields.autoIncrement(),
    customerId: Fields.integer(),
    amount: Fields.number(),
    due: Fields.dateOnly(),
  })
  return [Customer, Order]
}

const flow = async (config, see) => {
  const client = createClient(config)
  const dataProvider = new SqlDatabase(new TursoDataProvider(client))
  const open = async (version) => {
    const remult = new Remult(dataProvider)
    const repositories = entitiesOf(version).map((entity) => remult.repo(entity))
    await dataProvider.ensureSchema(repositories.map(({ metadata }) => metadata))
    return repositories
  }
  const [first] = await open(1)
  see('inserted', await first.insert([{ name: 'Ann' }, { name: 'Bob' }, { name: 'Zoë' }]))

  const [customers, orders] = await open(2)
  const migrations = { 0: ({ sql }) => sql('CREATE INDEX by_customer ON orders (customerId)') }
  await migrate({ migrations, dataProvider, endConnection: false })
  const due = new Date(2020, 1, 29)
  await orders.insert([1.5, 20, 300.25].map((amount, index) => ({ customerId: 1 + (index % 2), amount, due })))
  see('updated', await customers.update(1, { tags: ['new'], active: true }))
  see('upserted', await customers.upsert({ where: { name: 'Cy' }, set: { active: true } }))
  see('filtered', await customers.find({ where: { name: { $contains: 'o' } }, orderBy: { name: 'desc' }, limit: 5 }))
  see('related', await customers.find({ where: { active: true }, include: { orders: true } }))
  see('grouped', await orders.groupBy({ group: ['customerId'], sum: ['amount'], avg: ['amount'] }))
  const failing = dataProvider.transaction(async (transaction) => {
    await transaction.execute('DELETE FROM orders')
    throw new Error('undo')
  })
  await assert.rejects(failing, /undo/)
  see('many', await orders.updateMany({ where: { amount: { $gt: 10 } }, set: { amount: 10 } }))
  see('deleted', await customers.deleteMany({ where: { active: false } }))
  client.close()
}

await compare(flow)
// Remult names its arguments, and an embedded replica forwards only positional ones.
await assert.rejects(
  flow(embedded('replica'), () => {}),
  /takes 2 arguments, 0 given/,
)
