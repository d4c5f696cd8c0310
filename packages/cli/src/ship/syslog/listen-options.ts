/** Checks the addresses of the syslog listeners, and loads and reloads their certificates. */
import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { createSecureContext, type Server, type TlsOptions } from 'node:tls';
import { MendlogError, messageOf, textOf } from '@mendlog/core';
import { asClientIssuers, watchFiles } from '@mendlog/node/config';
import { expandPath } from '../../common/expand-path.ts';
import { cannotRead } from '../../common/file-errors.ts';
import { warn } from '../../terminal/standard-error.ts';

export interface SyslogOptions {
  readonly syslog?: readonly string[];
  readonly tlsCert?: string;
  readonly tlsKey?: string;
  readonly tlsClientCa?: string;
}

export interface ListenAddress {
  readonly protocol: string;
  readonly host: string;
  readonly port: number;
  readonly tls: { readonly files: SyslogOptions; readonly initial: TlsOptions } | undefined;
}

const ADDRESS = /^(udp|tcp|tls):\/\/(?:(?:\[([\da-fA-F:.]+)\]|([\w.-]*)):)?(\d{1,5})\/?$/;
const HANDSHAKE_MS = 10_000;

export function listenAddresses(options: SyslogOptions): ListenAddress[] {
  return (options.syslog ?? []).map((url) => {
    const [, protocol, ipv6, host, port] = ADDRESS.exec(url) ?? [];
    if (protocol === undefined || Number(port) > 65_535)
      throw new MendlogError(
        'BAD_CONFIG',
        `--syslog is ${url}: expected udp://, tcp:// or tls:// and a port, as in tcp://127.0.0.1:5514`,
      );
    const tls = protocol === 'tls' ? { files: options, initial: tlsOptions(options) } : undefined;
    return { protocol, host: ipv6 || host || '127.0.0.1', port: Number(port), tls };
  });
}

export function urlOf({ protocol, host, port }: ListenAddress): string {
  return `${protocol}://${host.includes(':') ? `[${host}]` : host}:${port}`;
}

/** Reloads the certificates when their files change, until the returned function is called. */
export function followCertificates(server: Server, files: SyslogOptions): () => void {
  const paths = [files.tlsCert, files.tlsKey, files.tlsClientCa].map((path) => path && expandPath(path));
  return watchFiles(paths, () => {
    try {
      server.setSecureContext(tlsOptions(files));
      warn('reloaded the TLS certificates');
    } catch (cause) {
      warn(`keeping the current TLS certificates: ${messageOf(cause)}`);
    }
  });
}

function tlsOptions({ tlsCert, tlsKey, tlsClientCa }: SyslogOptions): TlsOptions {
  if (tlsCert === undefined || tlsKey === undefined)
    throw new MendlogError('BAD_CONFIG', 'a tls:// listener needs --tls-cert and --tls-key');
  const own = { cert: readCertificate(tlsCert), key: readPem(tlsKey), handshakeTimeout: HANDSHAKE_MS };
  try {
    createSecureContext(own);
  } catch (cause) {
    throw new MendlogError(
      'BAD_CONFIG',
      `${tlsKey} is not the unencrypted key of ${tlsCert}: ${messageOf(cause)}`,
      { cause },
    );
  }
  if (tlsClientCa === undefined) return own;
  return {
    ...own,
    ca: asClientIssuers(readCertificate(tlsClientCa)),
    requestCert: true,
    rejectUnauthorized: true,
  };
}

/**
 * Reads a PEM file, and throws BAD_CONFIG unless it has a certificate. Given an empty list of issuers, Node.js would
 * trust the public ones.
 */
function readCertificate(path: string): string {
  const pem = readPem(path);
  try {
    new X509Certificate(pem);
    return pem;
  } catch (cause) {
    throw new MendlogError('BAD_CONFIG', `${path} is not a certificate in PEM format`, { cause });
  }
}

function readPem(path: string): string {
  try {
    const text = textOf(readFileSync(expandPath(path)));
    if (!text) throw new Error('it is not in PEM format');
    return text;
  } catch (cause) {
    throw cannotRead(path, cause);
  }
}
