/**
 * HTTPS from certificate files. It shares a port with TLS-PSK (the cluster secret); the client's cipher
 * suites select between them. Changed files, such as certbot renewals, are reloaded without a restart.
 */
import { createPrivateKey, X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { DEFAULT_CIPHERS, DEFAULT_MAX_VERSION, type TlsOptions } from 'node:tls';
import { MendlogError, messageOf, toMendlogError } from '@mendlog/core';
import { pskServerOptions, type ServerPsk } from '@mendlog/transport/psk';
import { asClientIssuers } from '../../common/client-issuers.ts';
import { expiresSoon } from '../../common/expires-soon.ts';
import type { Log } from '../../common/log.ts';
import { watchFiles } from '../../common/watch-files.ts';

export interface CertificateFiles {
  /** The PEM certificate, followed by its chain. */
  readonly certFile: string;
  /** The PEM private key of the certificate. */
  readonly keyFile: string;
  /** Requires a client certificate issued by one of these CAs, unless the client has the cluster secret. */
  readonly clientCaFile?: string | undefined;
}

export type ServerTls = Omit<TlsOptions, 'cert'> & { readonly cert?: Buffer };

/**
 * Builds the TLS server options for the pre-shared key and, if given, the certificate files. Throws BAD_CONFIG if the
 * files are unreadable or the key does not match the certificate.
 */
export function tlsOptions(psk: ServerPsk, files: CertificateFiles | undefined): ServerTls {
  const pskOptions: Omit<TlsOptions, 'cert'> = pskServerOptions(psk);
  if (files === undefined) return pskOptions;
  const { certFile, keyFile, clientCaFile } = files;
  const [cert, key] = [readPem(certFile), readPem(keyFile)];
  try {
    if (!new X509Certificate(cert).checkPrivateKey(createPrivateKey(key)))
      throw new MendlogError('BAD_CONFIG', `${keyFile} is not the key of the certificate in ${certFile}`);
  } catch (cause) {
    if (cause instanceof MendlogError) throw cause;
    const message = `${certFile} and ${keyFile} are not a valid PEM certificate and key: ${messageOf(cause)}`;
    throw new MendlogError('BAD_CONFIG', message, { cause });
  }
  const suites = DEFAULT_CIPHERS.split(':').filter((suite) => suite !== '!PSK');
  return {
    ...pskOptions,
    maxVersion: DEFAULT_MAX_VERSION,
    cert,
    key,
    // The default CAs can complete the certificate's chain.
    ca: undefined,
    minVersion: 'TLSv1.2',
    ciphers: [...suites, pskOptions.ciphers].join(':'),
    ...(clientCaFile === undefined
      ? {}
      : {
          ca: asClientIssuers(readPem(clientCaFile).toString()),
          requestCert: true,
          rejectUnauthorized: true,
        }),
  };
}

/**
 * Watches the certificate files and reloads them when they change. Keeps the current certificate if the new one is
 * invalid. Returns a function that stops watching.
 */
export function followFiles(
  onChange: (options: ServerTls) => void,
  { psk, files, log }: { psk: ServerPsk; files: CertificateFiles; log: Log },
): () => void {
  return watchFiles([files.certFile, files.keyFile, files.clientCaFile], () => {
    try {
      onChange(tlsOptions(psk, files));
      log.info('reloaded the TLS certificate', { file: files.certFile });
    } catch (thrown) {
      log.warn('the new TLS certificate is invalid; keeping the current one', {
        error: toMendlogError(thrown).message,
      });
    }
  });
}

/** When the certificate expires, in ISO 8601, if that is soon or past. */
export function nearExpiryOf({ cert }: ServerTls, nowMs: number): string | undefined {
  if (cert === undefined) return undefined;
  const { validFromDate, validToDate } = new X509Certificate(cert);
  const life = { createdMs: validFromDate.getTime(), expiresMs: validToDate.getTime() };
  return expiresSoon(life, nowMs) ? validToDate.toISOString() : undefined;
}

function readPem(path: string): Buffer {
  try {
    return readFileSync(path);
  } catch (cause) {
    throw new MendlogError('BAD_CONFIG', `${path} cannot be read: ${messageOf(cause)}`, { cause });
  }
}
