import type { OperationOf } from '@dbcluster/client'
import { createEndpoint, createInputChecker } from '@dbcluster/gateway'
import { mayChange, OPERATIONS, type OperationsWith } from '@dbcluster/protocol'
import type { Tool as Listing } from '@modelcontextprotocol/server'
import type { Call } from './call.js'
import type { Outcome } from './results.js'

/** A tool: its entry in the list, and its work. */
export interface Tool {
  readonly listing: Listing
  /** @throws DbClusterError */
  run(call: Call, input: unknown): Promise<Outcome>
}

/** What does not follow from the declaration of a tool's operation. */
interface ToolInit<O extends OperationsWith<'http'>> {
  /** @default that of the operation */
  readonly name?: string
  /** The fields of the HTTP API that an agent may set. A field that the operation gets later is closed until it stands here. */
  readonly fields: readonly string[]
  /** Values for required fields that the agent need not or cannot set. */
  defaults?(input: Readonly<Record<string, unknown>>): object
  /** Follows the operation's summary. */
  readonly advice: string
  /** Whether it leaves all existing data as it is. @default only if the operation changes nothing */
  readonly isHarmless?: true
  run(call: Call, operation: OperationOf<O>): Promise<Outcome>
}

/** Makes a tool of a declared operation. It has the descriptions, the checks and the forms of values of the HTTP API. */
export const defineTool = <O extends OperationsWith<'http'>>(op: O, init: ToolInit<O>): Tool => {
  const { name = op, fields, defaults = () => ({}), advice, isHarmless = !mayChange(op) } = init
  const endpoint = createEndpoint(op)
  const schema = {
    ...endpoint.input,
    properties: Object.fromEntries(
      Object.entries(endpoint.input.properties).filter(([field]) => fields.includes(field)),
    ),
    required: (endpoint.input.required ?? []).filter((field) => !(field in defaults({}))),
  }
  const check = createInputChecker(schema)
  return {
    listing: {
      name,
      description: `${endpoint.summary.replace(/\.$/, '')}. ${advice} It needs the scope ${OPERATIONS[op].scope}.`,
      // JSON drops the symbols of TypeBox.
      inputSchema: JSON.parse(JSON.stringify(schema)),
      annotations: {
        readOnlyHint: !mayChange(op),
        destructiveHint: !isHarmless,
        idempotentHint: OPERATIONS[op].repeatable === true,
        openWorldHint: false,
      },
    },
    run: async (call, given) => {
      const input = check(given)
      return init.run(call, endpoint.operation({ ...defaults(input), ...input }, 'tagged') as OperationOf<O>)
    },
  }
}
