export type { HealthComponents } from './components.js'
export { Health } from './health.js'
export { type Post, postTo, type WebhookBody } from './webhook.js'
