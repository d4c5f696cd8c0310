/**
 * HTTPS from certificate files, on the port that has TLS with the cluster secret: which of the two it is, the client's cipher
 * suites say. Files that change are read again while the node runs, as those of certbot do every few weeks.
 */
import { createPrivateKey, X509Certificate } from 'node:crypto';
import { readFileSync, unwatchFile, watchFile } from 'node:fs';
import { DEFAULT_CIPHERS, type Server, type TlsOptions } from 'node:tls';
import { MendlogError, messageOf, toMendlogError } from '@mendlog/core';
import { pskServerOptions } from '@mendlog/transport/psk';
import type { Log } from '../common/log.js';

export interface CertificateFiles {
  /** PEM, the certificates of its issuers behind it. */
  readonly certFile: string;
  readonly keyFile: string;
  /** Only clients with a certificate that one of these has issued are let in; those with the cluster secret need none. */
  readonly clientCaFile?: string | undefined;
}

const LOOK_MS = 5000;

/** Throws BAD_CONFIG for files that cannot be read, or do not belong together. */
export function tlsOptions(psk: Uint8Array, files: CertificateFiles | undefined): TlsOptions {
  const ofSecret = pskServerOptions(psk);
  if (files === undefined) return ofSecret;
  const { certFile, keyFile, clientCaFile } = files;
  const [cert, key] = [readPem(certFile), readPem(keyFile)];
  try {
    if (!new X509Certificate(cert).checkPrivateKey(createPrivateKey(key)))
      throw new MendlogError('BAD_CONFIG', `${keyFile} is not the key of the certificate in ${certFile}`);
  } catch (cause) {
    if (cause instanceof MendlogError) throw cause;
    const what = `${certFile} and ${keyFile} are no certificate and key in PEM: ${messageOf(cause)}`;
    throw new MendlogError('BAD_CONFIG', what, { cause });
  }
  const suites = DEFAULT_CIPHERS.split(':').filter((suite) => suite !== '!PSK');
  return {
    pskCallback: ofSecret.pskCallback,
    cert,
    key,
    minVersion: 'TLSv1.2',
    ciphers: [...suites, ofSecret.ciphers].join(':'),
    ...(clientCaFile === undefined
      ? {}
      : { ca: readPem(clientCaFile), requestCert: true, rejectUnauthorized: true }),
  };
}

/** Goes on with the old files where the new ones are no good. Returns what ends it. */
export function followFiles(
  server: Server,
  { psk, files, log }: { psk: Uint8Array; files: CertificateFiles; log: Log },
): () => void {
  const paths = [files.certFile, files.keyFile, files.clientCaFile].flatMap((path) => path ?? []);
  const readAgain = () => {
    try {
      server.setSecureContext(tlsOptions(psk, files));
      log.info('the certificate was read again', { file: files.certFile });
    } catch (thrown) {
      log.warn('the new certificate is of no use: the one before serves on', {
        error: toMendlogError(thrown).message,
      });
    }
  };
  for (const path of paths) watchFile(path, { interval: LOOK_MS, persistent: false }, readAgain);
  return () => {
    for (const path of paths) unwatchFile(path, readAgain);
  };
}

function readPem(path: string): Buffer {
  try {
    return readFileSync(path);
  } catch (cause) {
    throw new MendlogError('BAD_CONFIG', `${path} cannot be read: ${messageOf(cause)}`, { cause });
  }
}
