// A dynamic import of the whole package would put all of it into the bundle of the keeper, 1.7 MB more.
export { createNodeProcessHost } from '@dbcluster/rqlite'
