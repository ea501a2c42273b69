import { execFileSync } from 'node:child_process'
import { X509Certificate } from 'node:crypto'
import { readFileSync } from 'node:fs'

/** Writes a self-signed certificate for 127.0.0.1, and its key. */
export const writeCertificate = (certFile: string, keyFile: string): X509Certificate => {
  const request =
    'req -x509 -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256 -subj /CN=test -addext subjectAltName=IP:127.0.0.1'
  execFileSync('openssl', [...request.split(' '), '-out', certFile, '-keyout', keyFile], { stdio: 'pipe' })
  return new X509Certificate(readFileSync(certFile))
}
