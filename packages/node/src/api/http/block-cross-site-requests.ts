/**
 * Blocks cross-site requests. Any web page can make the browser send requests to any address that the user's
 * machine can reach, including a node on loopback. Two headers identify such requests:
 *
 *   Origin   The page's site. Browsers set it on every state-changing request, every WebSocket and every
 *            read whose response the page could see. Other clients do not send it.
 *   Host     The requested name. A site that points its own name at 127.0.0.1 (DNS rebinding) shares an
 *            origin with the node, but cannot present one of the node's names or a numeric address.
 *
 * A proxy may replace Host with the node's address, as nginx does by default. The page's own name is then
 * known only from Origin, and is held to the same standard.
 */

import type { IncomingMessage } from 'node:http';
import { isIP } from 'node:net';
import { hostname } from 'node:os';
import { MendlogError } from '@mendlog/core';
import { isLoopback } from '@mendlog/transport/psk';
import { originOf } from '../../common/parse-addresses.ts';
import type { HttpOptions } from '../../settings/server-settings.ts';

export type SiteOptions = Pick<HttpOptions, 'allowedOrigins' | 'allowedHosts'>;

type CheckedRequest = Pick<IncomingMessage, 'headers' | 'method'> & {
  readonly socket: Pick<IncomingMessage['socket'], 'localAddress'>;
};

export class OriginGuard {
  readonly #origins: ReadonlySet<string>;
  readonly #hosts: ReadonlySet<string>;
  readonly #publicNames: ReadonlySet<string>;
  /** The last Host header that is valid on any interface. Most requests repeat it. */
  #lastValidHost: string | undefined;

  /** `urls` are the cluster's node URLs, whose host names are always accepted. */
  constructor({ allowedOrigins = [], allowedHosts = [] }: SiteOptions, urls: Iterable<string>) {
    this.#origins = new Set(allowedOrigins.map(originOf));
    this.#publicNames = new Set(allowedHosts.map((name) => name.toLowerCase()));
    const inUrls = [...urls].filter((url) => URL.canParse(url)).map((url) => new URL(url).hostname);
    this.#hosts = new Set([hostname(), ...allowedHosts, ...inUrls].map((name) => name.toLowerCase()));
  }

  /** Returns the error to reject an HTTP request with, if any. */
  refusalOf(request: CheckedRequest): MendlogError | undefined {
    return this.#refusalOfHost(request) ?? this.#refusalOfOrigin(request);
  }

  /** Like refusalOf(), for a WebSocket. Without an Origin it is not from a browser, so any Host is fine. */
  refusalOfSocket(request: CheckedRequest): MendlogError | undefined {
    return request.headers.origin === undefined ? undefined : this.refusalOf(request);
  }

  /** Returns the request's origin if it is listed in `allowedOrigins`. */
  foreignOriginOf({ headers: { origin } }: CheckedRequest): string | undefined {
    return origin !== undefined && this.#origins.has(origin.toLowerCase()) ? origin : undefined;
  }

  #refusalOfHost({ headers, socket }: CheckedRequest): MendlogError | undefined {
    // Only HTTP/1.0 may omit Host, and no browser uses it.
    if (headers.host === undefined || headers.host === this.#lastValidHost) return undefined;
    const name = nameIn(headers.host);
    if (this.#isOwnName(name)) {
      this.#lastValidHost = headers.host;
      return undefined;
    }
    // Except on a loopback interface, also allow a name without a dot, such as a container name. No public site can own
    // such a name.
    if (name !== '' && !name.includes('.') && !isLoopback(socket.localAddress ?? '')) return undefined;
    return new MendlogError(
      'FORBIDDEN',
      `host ${truncated(headers.host)} is not allowed: add it to http.allowedHosts`,
    );
  }

  /** Whether a host name is an IP address, a localhost name or a configured name. No other site can own those. */
  #isOwnName(name: string): boolean {
    return isIP(name) !== 0 || name === 'localhost' || name.endsWith('.localhost') || this.#hosts.has(name);
  }

  #isOwnPageBehindProxy({ headers }: CheckedRequest): boolean {
    const { origin = '', host = '', 'sec-fetch-site': site } = headers;
    const url = URL.parse(origin);
    if (url === null) return false;
    const name = nameIn(url.host);
    // A DNS rebinding attack on the proxy is same-origin too, but it cannot use HTTPS, because the proxy has no
    // certificate for the attacker's name.
    if (site !== undefined)
      return site === 'same-origin' && (url.protocol === 'https:' || this.#isOwnName(name));
    // Browsers omit Sec-Fetch-Site over plain HTTP. Another port of the name may be another application.
    return this.#publicNames.has(name) && url.port === '' && nameIn(host) !== name;
  }

  #refusalOfOrigin(request: CheckedRequest): MendlogError | undefined {
    const { headers, method } = request;
    const { origin, host = '' } = headers;
    if (origin === undefined) {
      const site = headers['sec-fetch-site'];
      if (site !== 'cross-site' && site !== 'same-site') return undefined;
      // The user followed a link: the response is shown to the user, and no page can read it.
      if (headers['sec-fetch-dest'] === 'document' && (method === 'GET' || method === 'HEAD'))
        return undefined;
      return forbidden('another site');
    }
    if (isSameOrigin(origin, host) || this.foreignOriginOf(request) !== undefined) return undefined;
    if (this.#isOwnPageBehindProxy(request)) return undefined;
    return origin === 'null' ? forbiddenFile() : forbidden(truncated(origin));
  }
}

function isSameOrigin(origin: string, host: string): boolean {
  const url = URL.parse(origin);
  if (url === null || !/^https?:$/.test(url.protocol)) return false;
  // The scheme's default port is optional.
  return URL.parse(`${url.protocol}//${host}`)?.host === url.host;
}

/** Returns the name or address in a Host header without the port, or '' if the header is malformed. */
function nameIn(host: string): string {
  const url = `http://${host}`;
  if (!/^[^/?#@\\\s]+$/.test(host) || !URL.canParse(url)) return '';
  return new URL(url).hostname.replace(/^\[|\]$/g, '');
}

function forbidden(site: string): MendlogError {
  return new MendlogError(
    'FORBIDDEN',
    `requests from ${site} are not allowed: add the origin to http.allowedOrigins`,
  );
}

/**
 * Returns the error for a page with the origin "null", such as a local file, which cannot be added to the allow list.
 */
function forbiddenFile(): MendlogError {
  return new MendlogError(
    'FORBIDDEN',
    'requests from a page without an origin, such as a local file, are not allowed: serve it over HTTP and add its origin to http.allowedOrigins',
  );
}

function truncated(text: string): string {
  return text.length <= 100 ? text : `${text.slice(0, 100)}...`;
}
