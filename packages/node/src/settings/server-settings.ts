/** The settings that nodes and gateways share. */
import { MendlogError } from '@mendlog/core';
import { SUSPECT_AFTER_MS_DEFAULT } from '@mendlog/transport/protocol';
import { z } from 'zod';
import { originOf, parseNetwork } from '../common/parse-addresses.ts';
import {
  integer,
  type OptionsOf,
  oneOf,
  parsedBy,
  setting,
  TIMER_MS_MAX,
  text,
  type ValuesOf,
  valuesOf,
} from './setting.ts';

/**
 * The shortest allowed `tokenLeaseMs`. Heartbeats renew the lease every 250 ms, so a shorter one would lapse in a
 * healthy cluster.
 */
const LEASE_MS_MIN = 500;
const PEM_FILE = { form: 'path', expected: 'a PEM file' } as const;
const HostName = z.string().regex(/^[A-Za-z0-9._-]{1,253}$/);
const Network = z.string().refine((given) => parseNetwork(given) !== undefined);
const LeaseMs = z.int().refine((leaseMs) => leaseMs === 0 || leaseMs >= LEASE_MS_MIN);

export const SERVER_SETTINGS = {
  /** Where connections without TLS are accepted from. Defaults to `loopback`. */
  plaintext: oneOf(['loopback', 'anywhere'], 'loopback', {
    key: 'transport.plaintext',
    meaning: 'where connections without TLS are accepted from',
  }),
  /**
   * `tokens` rejects requests without a token, and is the default with a cluster secret. `open` gives them full access,
   * provided that no node of the cluster requires tokens.
   */
  access: setting(z.enum(['open', 'tokens']).optional(), {
    form: 'text',
    expected: 'one of open, tokens',
    meaning: 'whether callers need a token; with a secret, they do by default',
  }),
  /**
   * How long data calls with a token are still served without contact with a majority. After that they get UNAVAILABLE.
   * Defaults to 10 s. 0 sets no limit.
   */
  tokenLeaseMs: setting(LeaseMs.default(10_000), {
    form: 'number',
    expected: `0, or an integer of at least ${LEASE_MS_MIN}`,
    meaning: 'how long tokens are served without a majority; 0: no limit',
  }),
  tls: {
    certFile: text({ ...PEM_FILE, meaning: 'HTTPS certificate and its chain; reloaded when it changes' }),
    keyFile: text({ ...PEM_FILE, meaning: 'private key of the HTTPS certificate' }),
    clientCaFile: text({ ...PEM_FILE, meaning: 'require client certificates issued by these CAs' }),
  },
  /** How many tails and running consumers this process serves at once, of all clients. Defaults to 20,000. */
  tailsMax: integer([1, 1_000_000], 20_000, {
    meaning: 'tails and running consumers that a process serves at once',
  }),
  /** Rate and connection limits per token, or per IP address for anonymous requests. 0 means unlimited. */
  limits: {
    requestsPerSecond: integer([0, 1_000_000], 0, {
      meaning: 'requests per second per token, or per address without a token; 0: unlimited',
    }),
    bytesPerSecond: integer([0, 1_000_000_000_000], 0, {
      meaning: 'request bytes per second per token or address; 0: unlimited',
    }),
    /** Maximum number of open WebSockets per IP address. */
    connectionsPerAddress: integer([0, 1_000_000], 0, {
      meaning: 'open WebSockets per address; 0: no per-address limit',
    }),
  },
  /** Accepted browser origins and host names, trusted proxies and keep-alive. */
  http: {
    /** Origins allowed to call this process from a browser, such as `https://app.example.com`. */
    allowedOrigins: setting(z.array(parsedBy(originOf)).max(100).optional(), {
      form: 'list',
      expected: 'a list of origins such as https://app.example.com',
      meaning: 'origins allowed to call this process from a browser',
    }),
    /** Host names accepted in HTTP requests, in addition to those in the cluster's URLs. */
    allowedHosts: setting(z.array(HostName).max(100).optional(), {
      form: 'list',
      expected: 'a list of names such as logs.example.com, without a port',
      meaning: 'additional host names accepted in HTTP requests',
    }),
    /** The addresses and CIDR networks of proxies whose `X-Forwarded-For` header is believed. */
    trustedProxies: setting(z.array(Network).max(1000).optional(), {
      form: 'list',
      expected: 'a list of addresses or networks such as 10.0.0.0/8',
      meaning: 'proxies whose `X-Forwarded-For` header is believed',
    }),
    /**
     * How long an idle connection stays open. The default of 65 s exceeds the 60 s for which load balancers
     * commonly reuse one.
     */
    keepAliveMs: integer([1000, 86_400_000], 65_000, {
      meaning: 'how long an idle HTTP connection stays open',
    }),
  },
  /** The timing of a graceful shutdown. */
  shutdown: {
    /** How long to keep serving after /readyz has begun to fail. Defaults to 0. */
    delayMs: integer([0, TIMER_MS_MAX], 0, {
      meaning: 'how long to keep serving after `/readyz` fails on shutdown',
    }),
    /** How long clients' calls in flight may take before their connections are closed. Defaults to 5 s. */
    timeoutMs: integer([1, TIMER_MS_MAX], 5000, { meaning: 'how long a shutdown waits for calls in flight' }),
  },
  /**
   * How long a node may leave a ping unanswered before its calls move to other nodes. Defaults to 400. Raise it, on
   * clients too, if a round trip takes over 250 ms. That lengthens the pause when a node freezes.
   */
  suspectAfterMs: integer([50, 3_600_000], SUSPECT_AFTER_MS_DEFAULT, {
    key: 'timeouts.suspectMs',
    meaning: 'silence after which calls move to other nodes',
  }),
  /**
   * How long a node may be silent before it counts as down and its connection is replaced. Defaults to 1500. Raise it
   * if nodes pause for over 1.2 s, and keep it over three times `suspectAfterMs`.
   */
  deadAfterMs: integer([500, 3_600_000], 1500, {
    key: 'timeouts.deadMs',
    meaning: 'silence after which a node counts as down',
  }),
  replicationFactor: integer([1, 100], 3, { key: 'replication.factor', meaning: 'replicas per partition' }),
};

export const SERVER_DEFAULTS: ValuesOf<typeof SERVER_SETTINGS> = valuesOf(SERVER_SETTINGS);

/** Throws BAD_CONFIG if `suspectAfterMs` could have no effect, because a node would count as down first. */
export function checkTimeoutOrder({
  suspectAfterMs = SERVER_DEFAULTS.suspectAfterMs,
  deadAfterMs = SERVER_DEFAULTS.deadAfterMs,
}: ServerOptions): void {
  if (suspectAfterMs <= deadAfterMs) return;
  throw new MendlogError(
    'BAD_CONFIG',
    `timeouts.suspectMs (suspectAfterMs) is ${suspectAfterMs}, but a node counts as down after ${deadAfterMs} ms: raise timeouts.deadMs (deadAfterMs) to about ${4 * suspectAfterMs}`,
  );
}

export type ServerOptions = OptionsOf<typeof SERVER_SETTINGS>;
export type HttpOptions = OptionsOf<typeof SERVER_SETTINGS.http>;
/** The rate and connection limits of a node or gateway. */
export type LimitOptions = OptionsOf<typeof SERVER_SETTINGS.limits>;
export type ShutdownOptions = OptionsOf<typeof SERVER_SETTINGS.shutdown>;
