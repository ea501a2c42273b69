/** What a setup knows of its network. */
interface Situation {
  /** How many nodes a database still lacks; undefined if that is unknown. */
  readonly missingNodes?: number | undefined
  readonly app?: string
}

/** The end of the output of `init` and `join`. */
export const nextSteps = (role: 'node' | 'gateway', { missingNodes, app = 'APP' }: Situation = {}): string => {
  const section = role === 'node' ? 'http' : 'gateway'
  const need =
    missingNodes !== undefined && missingNodes > 0 ? ` Add at least ${missingNodes} before you create a database.` : ''
  const ofNode = [
    `Run \`dbcluster invite\` for each further machine.${need}`,
    'Check the network with `dbcluster status`, or open `dbcluster dashboard`.',
    `Sign-ups with keys, restores and erasures need an admin key: \`dbcluster keys create --app ${app} --scope admin\`.`,
  ]
  const steps = [...(role === 'node' ? ofNode : []), `If browsers call the API, set ${section}.cors_origins.`]
  return `\nNext:\n${steps.map((step) => `  - ${step}\n`).join('')}`
}
