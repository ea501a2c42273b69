import { sqliteAdapter } from '@payloadcms/db-sqlite'
import { buildConfig } from 'payload'

export default buildConfig({
  secret: 'only for this check',
  telemetry: false,
  typescript: { autoGenerate: false },
  db: sqliteAdapter({
    client: { url: process.env.DATABASE_URL, authToken: process.env.DATABASE_TOKEN },
    migrationDir: 'migrations',
    push: false,
  }),
  collections: [
    {
      slug: 'posts',
      fields: [
        { name: 'title', type: 'text', defaultValue: process.env.DEFAULT_TITLE ?? 'Untitled' },
        { name: 'links', type: 'array', fields: [{ name: 'url', type: 'text' }] },
      ],
    },
  ],
})
