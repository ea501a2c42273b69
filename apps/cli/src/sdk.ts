/** The SDK beside the command, for the example that `dbcluster dev` writes, and for `testing.js` in a clone. Both run without an install. */
export { createClient, DbClusterError, isDbClusterError, prepareMigrations } from '@dbcluster/client'
