export default {
  dialect: 'turso',
  schema: './schema.js',
  out: process.env.MIGRATIONS,
  dbCredentials: { url: process.env.DATABASE_URL, authToken: process.env.DATABASE_TOKEN },
}
