import { toSnakeCase } from '@dbcluster/client/internal'

/** A result of the SDK as JSON. `--json` spells its fields as the HTTP API does. */
export const resultJson = (result: unknown, indent?: number): string =>
  JSON.stringify(toSnakeCase(result), null, indent)
