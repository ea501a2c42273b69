export {
  type ApiKeyInit,
  type ApiKeyRecord,
  createApiKey,
  keyIdOf,
  parseApiKey,
} from './api-key.js'
export {
  type Authenticator,
  CREDENTIAL_MAX_CHARS,
  createAuthenticator,
} from './authenticator.js'
export { authorize } from './authorize.js'
export { checkLife } from './check-life.js'
export { TOKEN_PURPOSE } from './database-token.js'
export type { JwtIssuer } from './jwt-issuer.js'
export { loadAuthenticator } from './load-authenticator.js'
export { createOperatorToken, OPERATOR_PURPOSE } from './operator-token.js'
export { mayCreateByDefault, scopeCovers } from './scope.js'
