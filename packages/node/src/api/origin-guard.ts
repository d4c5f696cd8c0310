/**
 * Keeps pages of other sites out. A browser lets any page that somebody opens send requests to any address that the
 * person's machine can reach, a node on loopback included. Two headers tell such a request from others:
 *
 *   Origin   the site of the page. Browsers set it on every request that changes something, on every WebSocket, and on
 *            every read whose answer the page could see; other programs send none.
 *   Host     the name that was asked for. A site that has its own name lead to 127.0.0.1 (DNS rebinding) is of one
 *            origin with the node, but it can't give the node's names as its own, nor an address in numbers.
 */
import type { IncomingMessage } from 'node:http';
import { isIP } from 'node:net';
import { hostname } from 'node:os';
import { MendlogError } from '@mendlog/core';
import { isLoopback } from '@mendlog/transport/psk';

export interface SiteOptions {
  /** Sites whose pages may call this process, such as `https://app.example.com`. */
  readonly allowedOrigins?: readonly string[] | undefined;
  /** Names that it may be asked by over HTTP, beside those in the URLs of the cluster. */
  readonly allowedHosts?: readonly string[] | undefined;
}

type Asked = Pick<IncomingMessage, 'headers' | 'method'> & {
  readonly socket: Pick<IncomingMessage['socket'], 'localAddress'>;
};

export class OriginGuard {
  readonly #origins: ReadonlySet<string>;
  readonly #hosts: ReadonlySet<string>;
  /** The last Host header that was let in, whoever asked: most requests have the same. */
  #usualHost: string | undefined;

  /** `urls` are those of the cluster: a node is known by the name in its own. */
  constructor({ allowedOrigins = [], allowedHosts = [] }: SiteOptions, urls: Iterable<string>) {
    this.#origins = new Set(allowedOrigins.map(originOf));
    const inUrls = [...urls].filter((url) => URL.canParse(url)).map((url) => new URL(url).hostname);
    this.#hosts = new Set([hostname(), ...allowedHosts, ...inUrls].map((name) => name.toLowerCase()));
  }

  /** Why an HTTP request is refused. */
  refusalOf(request: Asked): MendlogError | undefined {
    return this.#refusalOfHost(request) ?? this.#refusalOfOrigin(request);
  }

  /** The same of a WebSocket. What comes without an origin is no browser, by whatever name it asks. */
  refusalOfSocket(request: Asked): MendlogError | undefined {
    return request.headers.origin === undefined ? undefined : this.refusalOf(request);
  }

  /** The site of the page that asks, where it may read the answer though it is not one of this process's own. */
  foreignOriginOf({ headers: { origin } }: Asked): string | undefined {
    return origin !== undefined && this.#origins.has(origin.toLowerCase()) ? origin : undefined;
  }

  #refusalOfHost({ headers, socket }: Asked): MendlogError | undefined {
    // Only HTTP/1.0 can do without, and no browser speaks it.
    if (headers.host === undefined || headers.host === this.#usualHost) return undefined;
    const name = nameIn(headers.host);
    // No site can have these: they are numbers, or lead to the machine that asks.
    if (isIP(name) !== 0 || name === 'localhost' || name.endsWith('.localhost') || this.#hosts.has(name)) {
      this.#usualHost = headers.host;
      return undefined;
    }
    // Nor, in public, a name without a dot, such as containers give each other.
    if (name !== '' && !name.includes('.') && !isLoopback(socket.localAddress ?? '')) return undefined;
    return new MendlogError(
      'FORBIDDEN',
      `this process is not known as ${shown(headers.host)}: name it in http.allowedHosts`,
    );
  }

  #refusalOfOrigin(request: Asked): MendlogError | undefined {
    const { headers, method } = request;
    const { origin, host = '' } = headers;
    if (origin === undefined) {
      const site = headers['sec-fetch-site'];
      if (site !== 'cross-site' && site !== 'same-site') return undefined;
      // Somebody follows a link: the answer is shown to that person, and to no page.
      if (headers['sec-fetch-dest'] === 'document' && (method === 'GET' || method === 'HEAD'))
        return undefined;
      return forbidden('another site');
    }
    if (isOfHost(origin, host) || this.foreignOriginOf(request) !== undefined) return undefined;
    return origin === 'null' ? forbiddenFile() : forbidden(shown(origin));
  }
}

/** An origin as browsers write it. Throws BAD_CONFIG. */
export function originOf(text: string): string {
  const url = URL.canParse(text) ? new URL(text) : undefined;
  const isOrigin = url !== undefined && /^[a-z][a-z0-9+.-]*:\/\/[^/?#@*]+\/?$/i.test(text);
  if (!isOrigin)
    throw new MendlogError('BAD_CONFIG', `"${text}" is no origin: one looks like https://app.example.com`);
  // Of schemes that browsers add themselves, such as chrome-extension:, URL knows no origin.
  return (url.origin === 'null' ? text.replace(/\/$/, '') : url.origin).toLowerCase();
}

function isOfHost(origin: string, host: string): boolean {
  const url = URL.canParse(origin) ? new URL(origin) : undefined;
  if (url === undefined || !/^https?:$/.test(url.protocol)) return false;
  // The port that a scheme has by itself may be there or not.
  const asked = `${url.protocol}//${host}`;
  return URL.canParse(asked) && new URL(asked).host === url.host;
}

/** The name or address in a Host header, without its port; empty where it holds more than that. */
function nameIn(host: string): string {
  const url = `http://${host}`;
  if (!/^[^/?#@\\\s]+$/.test(host) || !URL.canParse(url)) return '';
  return new URL(url).hostname.replace(/^\[|\]$/g, '');
}

function forbidden(site: string): MendlogError {
  return new MendlogError(
    'FORBIDDEN',
    `pages of ${site} may not call this process: name their origin in http.allowedOrigins`,
  );
}

/** What has no origin cannot be let in by its name. */
function forbiddenFile(): MendlogError {
  return new MendlogError(
    'FORBIDDEN',
    'a page without an origin, such as a file that was opened, may not call this process: serve it over HTTP, and name that address in http.allowedOrigins',
  );
}

function shown(text: string): string {
  return text.length <= 100 ? text : `${text.slice(0, 100)}...`;
}
