/**
 * The variables that lead a program to a development cluster. A shell may have the first two for a production network, so
 * `dbcluster/testing` uses them only if `DBCLUSTER_DEV_URL` has the same address.
 */
export const variablesOf = (url: string, apiKey: string, template = ''): Readonly<Record<string, string>> => ({
  DBCLUSTER_URL: url,
  DBCLUSTER_API_KEY: apiKey,
  DBCLUSTER_DEV_URL: url,
  // An inherited name would belong to another cluster.
  DBCLUSTER_TEST_TEMPLATE: template,
})
