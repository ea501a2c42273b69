declare module 's3rver' {
  class S3rver {
    constructor(options: {
      port: number
      address: string
      silent: boolean
      directory: string
      configureBuckets?: { name: string }[]
    })
    readonly store: {
      listObjects(
        bucket: string,
        options: { prefix?: string; delimiter?: string },
      ): Promise<{ objects: { key: string }[]; commonPrefixes: string[] }>
    }
    run(): Promise<{ readonly port: number }>
    close(): Promise<void>
  }
  export = S3rver
}
