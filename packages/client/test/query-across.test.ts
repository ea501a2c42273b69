import { expect, test } from '@jest/globals'
import { createClient } from '../src/index.js'

test.each([['gone'], [['gone']]])('a query over many reports the name %j that no database has', async (match) => {
  const fetch = async () => Response.json({ databases: [] })
  const { databases } = createClient({ url: 'http://127.0.0.1:1', apiKey: 'key', fetch })
  const results: unknown[] = []
  for await (const result of databases.query({ match } as never, 'SELECT 1')) results.push(result)
  expect(results).toMatchObject([{ database: 'gone', error: { code: 'DATABASE_NOT_FOUND' } }])
})
