/** The issuers whose certificates a TLS server accepts from its clients. */

const CERTIFICATE = /-----BEGIN CERTIFICATE-----([^-]+)-----END CERTIFICATE-----/g;
/** What `openssl x509 -addtrust clientAuth` appends to a certificate. */
const TRUSTED_FOR_CLIENTS = Buffer.from('300c300a06082b06010505070302', 'hex');

/**
 * Marks each certificate as trusted in its own right. OpenSSL otherwise accepts an intermediate only together with
 * its root, and thereby all that the root has signed. Node.js's TLS server ignores `allowPartialTrustChain`.
 */
export function asClientIssuers(pem: string): string {
  return pem.replace(CERTIFICATE, (_, base64: string) => {
    const marked = Buffer.concat([Buffer.from(base64, 'base64'), TRUSTED_FOR_CLIENTS]).toString('base64');
    return `-----BEGIN TRUSTED CERTIFICATE-----\n${marked.replace(/.{1,64}/g, '$&\n')}-----END TRUSTED CERTIFICATE-----`;
  });
}
