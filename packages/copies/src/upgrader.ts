/** All that this package knows about the forms of earlier releases: the backups of release 0.2.0. */

/** The SQLite that last wrote each backup of release 0.2.0. */
const WRITER_OF_BACKUPS = /^3\.53\./

/**
 * Whether a backup in rollback mode has the data version in its header. Of the backups after release 0.2.0, only images have one.
 * @param writer the version of the SQLite that last wrote the file, such as `3.45.1`
 */
export const isBackupWithDataVersion = (writer: string): boolean => WRITER_OF_BACKUPS.test(writer)
