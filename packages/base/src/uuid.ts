/** Turns a random UUID of version 4 into one of version 7, which begins with a time in milliseconds of Unix time (RFC 9562). */
export const asUuid7 = (uuid4: string, nowMs: number): string => {
  const time = Math.trunc(nowMs).toString(16).padStart(12, '0')
  return `${time.slice(0, 8)}-${time.slice(8)}-7${uuid4.slice(15)}`
}
