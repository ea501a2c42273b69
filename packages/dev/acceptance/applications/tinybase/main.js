/** TinyBase saves a store as JSON and as tables. It adds and drops columns and tables as the store changes. */
import assert from 'node:assert/strict'
import { createClient } from '@libsql/client'
import { createStore } from 'tinybase'
import { createLibSqlPersister } from 'tinybase/persisters/persister-libsql'
import { compare } from './compare.js'

const deletingEmpty = (tableId) => ({ tableId, deleteEmptyColumns: true, deleteEmptyTable: true })
const TABULAR = {
  mode: 'tabular',
  tables: {
    load: { pets: 'pets', shops: 'shops' },
    save: { pets: deletingEmpty('pets'), shops: deletingEmpty('shops') },
  },
  values: { load: true, save: true },
}

await compare(
  async (config, see) => {
    const client = createClient(config)
    for (const mode of [{ mode: 'json' }, TABULAR]) {
      // A persister ignores errors, unless it has a listener.
      const errors = []
      const persisterOf = (store) =>
        createLibSqlPersister(store, client, mode, undefined, (error) => errors.push(error))
      const store = createStore()
      const persister = persisterOf(store)
      for (const change of [
        () => store.setTables({ pets: { fido: { kind: 'dog', price: 5 } }, shops: { oslo: { open: 9 } } }),
        () => store.setRow('pets', 'felix', { kind: 'cat', price: 4.5, color: 'black' }).setValues({ staff: 3 }),
        () => store.delCell('pets', 'felix', 'color').delTable('shops'),
        () => store.delRow('pets', 'fido').setValue('motto', "It's 🙂"),
      ]) {
        change()
        await persister.save()
        const loaded = await persisterOf(createStore()).load()
        assert.deepEqual(errors, [])
        see(mode.mode, loaded.getStore().getContent())
        await loaded.destroy()
      }
      await persister.destroy()
    }
    client.close()
  },
  { replica: true },
)
