/** The user with which the limit's nodes and its `rqlited` call each other. */
export const NODE_USER = { username: 'node', password: 'limit' } as const

export const AS_NODE = { authorization: `Basic ${btoa(`${NODE_USER.username}:${NODE_USER.password}`)}` }
