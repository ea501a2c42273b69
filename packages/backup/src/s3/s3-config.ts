/** A bucket of Amazon S3, or of a store that speaks the same protocol, and who writes to it. */
export interface S3Config {
  /** `https://s3.eu-central-1.amazonaws.com`, `http://10.0.0.9:9000` */
  readonly endpoint: string
  readonly region: string
  readonly bucket: string
  /** Folder in the bucket, without `/` at either end; empty for none. */
  readonly prefix: string
  /** Whether the bucket is named in the path of a URL; else it is part of the host name. */
  readonly pathStyle: boolean
  readonly accessKeyId: string
  readonly secretAccessKey: string
  /** Of a temporary access key. */
  readonly sessionToken?: string | undefined
}

/** URL of the bucket, ending in `/`. */
export const bucketUrl = ({ endpoint, bucket, pathStyle }: S3Config): string => {
  const url = new URL(endpoint)
  if (!pathStyle) url.hostname = `${bucket}.${url.hostname}`
  const path = url.pathname.replace(/\/$/, '')
  return `${url.origin}${path}/${pathStyle ? `${bucket}/` : ''}`
}
