import { choice, duration, section } from './fields.js'

/** Levels, most urgent first. */
export const LOG_LEVELS = ['error', 'warn', 'info', 'debug'] as const
export type LogLevel = (typeof LOG_LEVELS)[number]

export const LOG_FORMATS = ['logfmt', 'json'] as const
export type LogFormat = (typeof LOG_FORMATS)[number]

/** `log` of a gateway. */
export const LogSection = section('The log, which goes to standard error.', {
  level: choice(LOG_LEVELS, { default: 'info', description: 'The least urgent level that is logged.' }),
  format: choice(LOG_FORMATS, {
    default: 'logfmt',
    description: 'logfmt (`TIME LEVEL message key=value`) or json (one object per line).',
  }),
})

/** `log` of a node. */
export const NodeLogSection = section('The log, which goes to standard error.', {
  ...LogSection.properties,
  slow_query: duration(0, {
    default: '1s',
    description: 'Statements slower than this are logged, without the values that they contain. 0 = off.',
  }),
})
