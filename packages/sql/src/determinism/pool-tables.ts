/** The random values that triggers may take, as hexadecimal digits. */
export const POOL_TABLE = '_dbcluster_pool'
/** The values that each call of a trigger has taken for the statement that runs. */
export const DRAWN_TABLE = '_dbcluster_drawn'
