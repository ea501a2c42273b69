/** How programs reach a development cluster. */
export interface DevCluster {
  readonly url: string
  readonly apiKey: string
  /** That of its first node. */
  readonly dataDir: string
}

/** The variables that lead a program to a development cluster, and to no other. They replace those that the program inherits. */
export const variablesOf = ({ url, apiKey, dataDir }: DevCluster, template = ''): Readonly<Record<string, string>> => ({
  DBCLUSTER_URL: url,
  DBCLUSTER_API_KEY: apiKey,
  DBCLUSTER_DEV_URL: url,
  DBCLUSTER_DEV_DATA_DIR: dataDir,
  // Commands prefer this directory to the URL. Empty counts as not set.
  DBCLUSTER_NODE__DATA_DIR: '',
  // An inherited name would belong to another cluster.
  DBCLUSTER_TEST_TEMPLATE: template,
})

/** The cluster of these variables. A shell may have a URL and a key for a production network, so they count only if `DBCLUSTER_DEV_URL` agrees. */
export const devClusterOf = (env: NodeJS.ProcessEnv): DevCluster | undefined => {
  const { DBCLUSTER_URL: url, DBCLUSTER_API_KEY: apiKey, DBCLUSTER_DEV_DATA_DIR: dataDir = '' } = env
  return url && apiKey && url === env.DBCLUSTER_DEV_URL ? { url, apiKey, dataDir } : undefined
}

/** The same from what `dev` writes to `cluster.json`. */
export const devClusterIn = (file: {
  readonly url: string
  readonly api_key: string
  readonly nodes: readonly { readonly data_dir: string }[]
}): DevCluster => ({ url: file.url, apiKey: file.api_key, dataDir: file.nodes[0]?.data_dir ?? '' })
