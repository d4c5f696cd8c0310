import type { SiteOptions } from './origin-guard.js';

/** The `http` option of a node or gateway. */
export interface HttpOptions extends SiteOptions {
  /** How long an idle connection stays open. Defaults to 65 s. */
  readonly keepAliveMs?: number | undefined;
  /** The addresses and CIDR networks of proxies whose `X-Forwarded-For` header is believed. */
  readonly trustedProxies?: readonly string[] | undefined;
}
