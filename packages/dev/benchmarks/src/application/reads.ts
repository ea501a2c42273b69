export type Statement = readonly [sql: string, ...args: (number | string)[]]

export const USERS = 100
/** The rows of a list. */
export const PAGE = 20

/** A random number from 1 to `last`. */
export const any = (last: number): number => 1 + Math.floor(Math.random() * last)

/** How a request picks the number of its database. By Zipf's law, number 2 gets about half as many requests as number 1, and so on. */
export const CHOICES = { even: any, zipf: (last: number): number => Math.floor((last + 1) ** Math.random()) } as const

/** The four reads, as each kind of client writes them. The texts of the ORMs were recorded from Drizzle 0.45 and Prisma 7. */
export const DIALECTS = {
  plain: {
    key: (id) => [['SELECT id, title, state, replies FROM issues WHERE id = ? LIMIT ?', id, 1]],
    list: (project) => [
      ['SELECT id, title, state FROM issues WHERE project = ? ORDER BY id DESC LIMIT ?', project, PAGE],
    ],
    join: (id) => [
      [
        'SELECT c.id, c.body, u.name FROM comments c JOIN users u ON u.id = c.author WHERE c.issue = ? ORDER BY c.id',
        id,
      ],
    ],
    count: (project) => [['SELECT state, count(*) FROM issues WHERE project = ? GROUP BY state', project]],
  },
  drizzle: {
    key: (id) => [
      ['select "id", "title", "state", "replies" from "issues" "issues" where "issues"."id" = ? limit ?', id, 1],
    ],
    list: (project) => [
      [
        'select "id", "title", "state" from "issues" where "issues"."project" = ? order by "issues"."id" desc limit ?',
        project,
        PAGE,
      ],
    ],
    join: (id) => [
      [
        'select "id", "body", (select json_array("name") as "data" from (select * from "users" "comments_user" where "comments_user"."id" = "comments"."author" limit ?) "comments_user") as "user" from "comments" "comments" where "comments"."issue" = ? order by "comments"."id"',
        1,
        id,
      ],
    ],
    count: (project) => [
      ['select "state", count(*) from "issues" where "issues"."project" = ? group by "issues"."state"', project],
    ],
  },
  prisma: {
    key: (id) => [
      [
        'SELECT `main`.`issues`.`id`, `main`.`issues`.`title`, `main`.`issues`.`state`, `main`.`issues`.`replies` FROM `main`.`issues` WHERE (`main`.`issues`.`id` = ? AND 1=1) LIMIT ? OFFSET ?',
        id,
        1,
        0,
      ],
    ],
    list: (project) => [
      [
        'SELECT `main`.`issues`.`id`, `main`.`issues`.`title`, `main`.`issues`.`state` FROM `main`.`issues` WHERE `main`.`issues`.`project` = ? ORDER BY `main`.`issues`.`id` DESC LIMIT ? OFFSET ?',
        project,
        PAGE,
        0,
      ],
    ],
    // Prisma joins in the application, with a second request.
    join: (id) => [
      [
        'SELECT `main`.`comments`.`id`, `main`.`comments`.`body`, `main`.`comments`.`author` FROM `main`.`comments` WHERE `main`.`comments`.`issue` = ? ORDER BY `main`.`comments`.`id` ASC LIMIT ? OFFSET ?',
        id,
        -1,
        0,
      ],
      [
        'SELECT `main`.`users`.`id`, `main`.`users`.`name` FROM `main`.`users` WHERE `main`.`users`.`id` IN (?,?,?) LIMIT ? OFFSET ?',
        any(USERS),
        any(USERS),
        any(USERS),
        -1,
        0,
      ],
    ],
    count: (project) => [
      [
        'SELECT COUNT(*) AS `_count$_all`, `main`.`issues`.`state` FROM `main`.`issues` WHERE `main`.`issues`.`project` = ? GROUP BY `main`.`issues`.`state` LIMIT ? OFFSET ?',
        project,
        -1,
        0,
      ],
    ],
  },
} as const satisfies Record<string, Record<'key' | 'list' | 'join' | 'count', (id: number) => readonly Statement[]>>
