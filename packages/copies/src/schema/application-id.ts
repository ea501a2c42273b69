import { OWNERS_APPLICATION_ID, storeApplicationId } from '@dbcluster/sql'
import { type Database, firstValue } from '../open-database.js'

/** The `application_id` that the owner of a stored database has set, or 0. */
export const ownersApplicationId = (database: Database): number => Number(firstValue(database, OWNERS_APPLICATION_ID))

/** The `application_id` of an imported file. If the file is a backup, the number is in its stored form already. */
export const importedApplicationId = (database: Database): number =>
  ownersApplicationId(database) || Number(firstValue(database, 'PRAGMA application_id'))

/** Stores the owner's number as replicas do, and leaves the header to the data version. */
export const keepApplicationId = (database: Database, id: number): void =>
  database.exec([...storeApplicationId(id), 'PRAGMA application_id = 0'].join(';'))
