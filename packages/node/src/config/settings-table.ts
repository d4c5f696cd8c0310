/**
 * All settings in one table: key, allowed values, default and description. A test keeps the table in
 * docs/configuration.md in sync with it.
 *
 * Keys are flat, with dots for the sections of mendlog.json, so that the file, the environment and
 * command-line options can be handled uniformly.
 */
import {
  CONSISTENCY_LEVELS,
  DIGEST_LAYOUT,
  HINT_POLICY_DEFAULT,
  MERKLE_DEFAULT,
  MERKLE_DEPTH_MAX,
} from '@mendlog/core';
import { z } from 'zod';
import { isTokenLease, TOKEN_LEASE_EXPECTED } from '../access/token-lease.js';
import { originOf } from '../api/origin-guard.js';
import { parseNetwork } from '../api/trusted-proxies.js';
import { NODE_DEFAULTS } from '../common/node-defaults.js';
import { parseListen } from '../common/parse-listen.js';

/** How a setting is written as text, in an environment variable. */
type SettingForm = 'text' | 'list' | 'number' | 'urls';

export interface SettingFacts {
  readonly form: SettingForm;
  /** Completes "expected ..." in errors, and appears in the documentation table. */
  readonly expected: string;
  readonly meaning: string;
}

const facts = z.registry<SettingFacts>();

/** The longest delay that Node.js timers support. */
const TIMER_MS_MAX = 2 ** 31 - 1;
/** The demo uses seven more ports after the base port. */
const BASE_PORT_MAX = 65_535 - 7;

const text = (expected: string, meaning: string) =>
  z.string().min(1).max(4096).optional().register(facts, { form: 'text', expected, meaning });

const oneOf = <Name extends string>(names: readonly Name[], fallback: NoInfer<Name>, meaning: string) =>
  z
    .enum(names)
    .default(() => fallback)
    .register(facts, { form: 'text', expected: `one of ${names.join(', ')}`, meaning });

const integer = ([least, most]: readonly [number, number], fallback: number, meaning: string) =>
  z
    .int()
    .min(least)
    .max(most)
    .default(fallback)
    .register(facts, { form: 'number', expected: `an integer from ${least} to ${most}`, meaning });

const Address = z.string().refine((address) => {
  try {
    return parseListen(address).port >= 0;
  } catch {
    return false;
  }
});

const HttpUrl = z.url({ protocol: /^https?$/ }).max(1000);

function isOrigin(text: string): boolean {
  try {
    return originOf(text) !== '';
  } catch {
    return false;
  }
}

export const Settings = z.strictObject({
  id: text('a name', 'ID of this node (`serve`)'),
  dataDir: text('a directory', 'data directory, created if missing (`serve`, demo)'),
  listen: z
    .union([Address, z.array(Address).min(1).max(100)])
    .optional()
    .register(facts, {
      form: 'list',
      expected: 'an address such as 127.0.0.1:8081, or a list of them',
      meaning: 'listen addresses: one for `serve`, one or more for `gateway`',
    }),
  peers: z
    .record(z.string().min(1).max(100), z.url({ protocol: /^https?$/ }))
    .optional()
    .register(facts, {
      form: 'urls',
      expected: 'URLs by node id, such as {"node1": "http://127.0.0.1:8081"}',
      meaning: 'the nodes of the cluster (`serve`, `gateway`)',
    }),
  join: z
    .union([HttpUrl, z.array(HttpUrl).min(1).max(100)])
    .optional()
    .register(facts, {
      form: 'list',
      expected: 'a URL such as http://127.0.0.1:8081, or a list of them',
      meaning: 'members of the cluster that this node waits to be added to (`serve`)',
    }),
  advertise: HttpUrl.optional().register(facts, {
    form: 'text',
    expected: 'a URL such as http://10.0.0.4:8081',
    meaning: 'where others reach this node, if not at its entry in `peers` or at `listen` (`serve`)',
  }),
  zone: z
    .string()
    .regex(/^[A-Za-z0-9._-]{1,100}$/)
    .optional()
    .register(facts, {
      form: 'text',
      expected: 'a name such as eu-west-1a',
      meaning: 'rack or availability zone of this node (`serve`)',
    }),
  secretFile: text('a file', 'cluster secret file; alternatively, set `MENDLOG_CLUSTER_SECRET`'),
  previousSecretFile: text(
    'a file',
    'the secret that is being rotated out; alternatively, set `MENDLOG_PREVIOUS_SECRET`',
  ),
  'transport.plaintext': oneOf(
    ['loopback', 'anywhere'],
    'loopback',
    'where connections without TLS are accepted from',
  ),
  access: oneOf(['open', 'tokens'], 'open', 'whether callers need a token'),
  tokenLeaseMs: z.int().refine(isTokenLease).default(0).register(facts, {
    form: 'number',
    expected: TOKEN_LEASE_EXPECTED,
    meaning: 'how long tokens are served without a majority; 0: no limit',
  }),
  'tls.certFile': text('a PEM file', 'HTTPS certificate and its chain; reloaded when it changes'),
  'tls.keyFile': text('a PEM file', 'private key of the HTTPS certificate'),
  'tls.clientCaFile': text('a PEM file', 'require client certificates issued by these CAs'),
  'limits.requestsPerSecond': integer(
    [0, 1_000_000],
    0,
    'requests per second per token, or per address without a token; 0: unlimited',
  ),
  'limits.bytesPerSecond': integer(
    [0, 1_000_000_000_000],
    0,
    'request bytes per second per token or address; 0: unlimited',
  ),
  'limits.connectionsPerAddress': integer(
    [0, 1_000_000],
    0,
    'open WebSockets per address; 0: no per-address limit',
  ),
  'http.allowedOrigins': z.array(z.string().refine(isOrigin)).max(100).optional().register(facts, {
    form: 'list',
    expected: 'a list of origins such as https://app.example.com',
    meaning: 'origins allowed to call this process from a browser',
  }),
  'http.allowedHosts': z
    .array(z.string().regex(/^[A-Za-z0-9._-]{1,253}$/))
    .max(100)
    .optional()
    .register(facts, {
      form: 'list',
      expected: 'a list of names such as logs.example.com, without a port',
      meaning: 'additional host names accepted in HTTP requests',
    }),
  'http.trustedProxies': z
    .array(z.string().refine((text) => parseNetwork(text) !== undefined))
    .max(1000)
    .optional()
    .register(facts, {
      form: 'list',
      expected: 'a list of addresses or networks such as 10.0.0.0/8',
      meaning: 'proxies whose `X-Forwarded-For` header is believed',
    }),
  'http.keepAliveMs': integer(
    [1000, 86_400_000],
    NODE_DEFAULTS.keepAliveMs,
    'how long an idle HTTP connection stays open',
  ),
  'shutdown.delayMs': integer(
    [0, TIMER_MS_MAX],
    0,
    'how long to keep serving after `/readyz` fails on shutdown',
  ),
  'shutdown.timeoutMs': integer(
    [1, TIMER_MS_MAX],
    NODE_DEFAULTS.shutdownTimeoutMs,
    'how long a shutdown waits for calls in flight',
  ),
  'replication.factor': integer([1, 100], NODE_DEFAULTS.replicationFactor, 'replicas per partition'),
  'consistency.default': oneOf(
    CONSISTENCY_LEVELS,
    NODE_DEFAULTS.consistency,
    'consistency level for calls that do not specify one',
  ),
  'readRepair.mode': oneOf(
    ['blocking', 'async', 'off'],
    NODE_DEFAULTS.readRepair,
    'repair before responding, after responding, or never',
  ),
  'readRepair.chance': z.number().min(0).max(1).default(NODE_DEFAULTS.readRepairChance).register(facts, {
    form: 'number',
    expected: 'a number from 0 to 1',
    meaning: 'fraction of reads that also check replicas beyond the consistency level',
  }),
  'timeouts.writeMs': integer(
    [1, TIMER_MS_MAX],
    NODE_DEFAULTS.writeTimeoutMs,
    'how long a write waits for acknowledgements',
  ),
  'timeouts.readMs': integer(
    [1, TIMER_MS_MAX],
    NODE_DEFAULTS.readTimeoutMs,
    'how long a read waits for responses',
  ),
  'merkle.depth': integer(
    [0, MERKLE_DEPTH_MAX],
    MERKLE_DEFAULT.depth,
    'depth of the Merkle trees: 2^depth leaves',
  ),
  'merkle.segmentSize': z
    .int()
    .min(DIGEST_LAYOUT.segmentSize)
    .max(1_000_000_000)
    .multipleOf(DIGEST_LAYOUT.segmentSize)
    .default(MERKLE_DEFAULT.segmentSize)
    .register(facts, {
      form: 'number',
      expected: `a multiple of ${DIGEST_LAYOUT.segmentSize}`,
      meaning: 'records per Merkle segment',
    }),
  'hints.expiryMs': integer(
    [1, Number.MAX_SAFE_INTEGER],
    HINT_POLICY_DEFAULT.expiryMs,
    'age at which a hint expires',
  ),
  'hints.attemptsMax': integer(
    [1, 1_000_000],
    HINT_POLICY_DEFAULT.attemptsMax,
    'failed replays after which a hint is discarded',
  ),
  'hints.backoffMs': integer(
    [1, TIMER_MS_MAX],
    HINT_POLICY_DEFAULT.backoffMs,
    'delay after the first failed replay; doubles with each failure',
  ),
  'hints.backoffMaxMs': integer(
    [1, TIMER_MS_MAX],
    HINT_POLICY_DEFAULT.backoffMaxMs,
    'maximum delay between replays',
  ),
  'reconciliation.intervalMs': integer(
    [0, TIMER_MS_MAX],
    NODE_DEFAULTS.reconciliationIntervalMs,
    'interval between comparisons of all partitions; 0 disables them and heartbeat comparisons',
  ),
  'retention.intervalMs': integer(
    [1, TIMER_MS_MAX],
    NODE_DEFAULTS.retentionIntervalMs,
    'interval between retention passes',
  ),
  'tombstones.purgeIntervalMs': integer(
    [0, TIMER_MS_MAX],
    NODE_DEFAULTS.tombstonePurgeIntervalMs,
    'interval between tombstone purges; 0 disables purging',
  ),
  compression: oneOf(
    ['brotli', 'none'],
    'brotli',
    'background compression of records; `none` makes bulk writes faster',
  ),
  'scrub.bytesPerSecondMax': integer(
    [0, 1_000_000_000],
    NODE_DEFAULTS.scrubBytesPerSecondMax,
    'record bytes that a node scrubs per second; 0 disables scrubbing',
  ),
  'scrub.pauseMs': integer([0, TIMER_MS_MAX], NODE_DEFAULTS.scrubPauseMs, 'pause between full scrub passes'),
  'ports.base': integer(
    [1, BASE_PORT_MAX],
    8080,
    'first of the eight demo ports: gateway, three nodes, gateway',
  ),
});

/** All settings, defaults filled in. */
export type Config = Readonly<z.output<typeof Settings>>;
export type SettingKey = keyof Config;

export const SETTING_KEYS: readonly SettingKey[] = Settings.keyof().options;

export function isSettingKey(key: string): key is SettingKey {
  return Object.hasOwn(Settings.shape, key);
}

export function factsOf(key: SettingKey): SettingFacts {
  const known = facts.get(Settings.shape[key]);
  if (known === undefined) throw new TypeError(`${key} has no metadata`);
  return known;
}
