// Settings: allowed values, error messages, precedence, and the documented table.
import { readFileSync } from 'node:fs';
import { nearestName } from '@mendlog/core';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { duplicateKeyOf, jsonSyntaxError } from '../../../src/common/json-problems.ts';
import { withDefaults } from '../../../src/common/with-defaults.ts';
import {
  mergeSettings,
  settingsOfEnvironment,
  settingsOfFile,
  settingsOfOptions,
  variableOf,
} from '../../../src/process/config/read-config.ts';
import { SETTING_KEYS, settingOf } from '../../../src/process/config/setting-keys.ts';
import { gatewayOptionsOf, nodeOptionsOf } from '../../../src/process/config/settings-to-options.ts';

const file = (content: unknown) => settingsOfFile(JSON.stringify(content), 'mendlog.json');
const badConfig = (message: string | RegExp) =>
  expect.objectContaining({
    code: 'BAD_CONFIG',
    message: typeof message === 'string' ? message : expect.stringMatching(message),
  });

function thrownBy(action: () => unknown): unknown {
  try {
    return { returned: action() };
  } catch (error) {
    return error;
  }
}

describe('config', () => {
  test('config: an undefined option keeps its default', () => {
    expect(withDefaults({ depth: 10, segmentSize: 1000 }, { depth: undefined, segmentSize: 500 })).toEqual({
      depth: 10,
      segmentSize: 500,
    });
  });

  test('config: the order of precedence is options, environment, file, default', () => {
    const inFile = file({
      merkle: { depth: 1, segmentSize: 500 },
      hints: { attemptsMax: 7 },
      readRepair: { chance: 0.5 },
    });
    const inEnvironment = settingsOfEnvironment({
      MENDLOG_MERKLE_DEPTH: '2',
      MENDLOG_HINTS_ATTEMPTS_MAX: '8',
      HOME: '/',
    });
    const given = settingsOfOptions({ 'merkle.depth': 3, id: undefined });
    const config = mergeSettings([given, inEnvironment, inFile]);
    expect(config).toMatchObject({
      'merkle.depth': 3,
      'hints.attemptsMax': 8,
      'merkle.segmentSize': 500,
      'readRepair.chance': 0.5,
      'replication.factor': 3,
    });
    expect(config.id).toBeUndefined();
    expect(Object.isFrozen(config)).toBe(true);
  });

  test('config: every setting reaches the options of a node and a gateway', () => {
    const peers = { node1: 'http://127.0.0.1:8081', node2: 'http://127.0.0.1:8082' };
    const config = mergeSettings([
      settingsOfEnvironment({
        MENDLOG_ID: 'node1',
        MENDLOG_DATA_DIR: 'data',
        MENDLOG_LISTEN: '127.0.0.1:8081',
        MENDLOG_PEERS: 'node1=http://127.0.0.1:8081,node2=http://127.0.0.1:8082',
        MENDLOG_TRANSPORT_PLAINTEXT: 'anywhere',
        MENDLOG_HTTP_ALLOWED_ORIGINS: 'https://app.example.com,http://localhost:3000',
        MENDLOG_HTTP_ALLOWED_HOSTS: 'logs.example.com',
        MENDLOG_REPLICATION_FACTOR: '2',
        MENDLOG_CONSISTENCY_DEFAULT: 'ONE',
        MENDLOG_READ_REPAIR_MODE: 'async',
        MENDLOG_READ_REPAIR_CHANCE: '0.25',
        MENDLOG_TIMEOUTS_WRITE_MS: '11',
        MENDLOG_TIMEOUTS_READ_MS: '12',
        MENDLOG_TIMEOUTS_SUSPECT_MS: '700',
        MENDLOG_TIMEOUTS_DEAD_MS: '2100',
        MENDLOG_HEALING_BYTES_PER_SECOND_MAX: '33',
        MENDLOG_TIMEOUTS_DISK_MS: '900',
        MENDLOG_MERKLE_DEPTH: '4',
        MENDLOG_MERKLE_SEGMENT_SIZE: '250',
        MENDLOG_HINTS_EXPIRY_MS: '13',
        MENDLOG_HINTS_ATTEMPTS_MAX: '14',
        MENDLOG_HINTS_BACKOFF_MS: '15',
        MENDLOG_HINTS_BACKOFF_MAX_MS: '16',
        MENDLOG_RECONCILIATION_INTERVAL_MS: '17',
        MENDLOG_RETENTION_INTERVAL_MS: '18',
        MENDLOG_RETENTION_IDEMPOTENCY_KEYS_MS: '1800',
        MENDLOG_SCRUB_BYTES_PER_SECOND_MAX: '19',
        MENDLOG_SCRUB_PAUSE_MS: '20',
        MENDLOG_TOMBSTONES_PURGE_INTERVAL_MS: '21',
        MENDLOG_ACCESS: 'tokens',
        MENDLOG_COMPRESSION: 'none',
        MENDLOG_TOKEN_LEASE_MS: '5000',
        MENDLOG_TAILS_MAX: '35',
        MENDLOG_TLS_CERT_FILE: '/cert.pem',
        MENDLOG_TLS_KEY_FILE: '/key.pem',
        MENDLOG_TLS_CLIENT_CA_FILE: '/ca.pem',
        MENDLOG_LIMITS_REQUESTS_PER_SECOND: '22',
        MENDLOG_LIMITS_BYTES_PER_SECOND: '23',
        MENDLOG_LIMITS_CONNECTIONS_PER_ADDRESS: '24',
        MENDLOG_HTTP_TRUSTED_PROXIES: '10.0.0.0/8,::1',
        MENDLOG_HTTP_KEEP_ALIVE_MS: '3000',
        MENDLOG_SHUTDOWN_DELAY_MS: '31',
        MENDLOG_SHUTDOWN_TIMEOUT_MS: '32',
        MENDLOG_STARTUP_WAIT_MS: '34',
      }),
    ]);
    const http = {
      allowedOrigins: ['https://app.example.com', 'http://localhost:3000'],
      allowedHosts: ['logs.example.com'],
      trustedProxies: ['10.0.0.0/8', '::1'],
      keepAliveMs: 3000,
    };
    const entrance = {
      access: 'tokens',
      tokenLeaseMs: 5000,
      tailsMax: 35,
      suspectAfterMs: 700,
      deadAfterMs: 2100,
      tls: { certFile: '/cert.pem', keyFile: '/key.pem', clientCaFile: '/ca.pem' },
      limits: { requestsPerSecond: 22, bytesPerSecond: 23, connectionsPerAddress: 24 },
      shutdown: { delayMs: 31, timeoutMs: 32 },
    };
    expect(nodeOptionsOf(config)).toEqual({
      id: 'node1',
      dataDir: 'data',
      compression: 'none',
      listen: '127.0.0.1:8081',
      peers,
      plaintext: 'anywhere',
      http,
      ...entrance,
      replicationFactor: 2,
      consistency: 'ONE',
      readRepair: 'async',
      readRepairChance: 0.25,
      writeTimeoutMs: 11,
      readTimeoutMs: 12,
      diskStallMs: 900,
      startup: { waitMs: 34 },
      healing: { bytesPerSecondMax: 33 },
      merkle: { depth: 4, segmentSize: 250 },
      hints: { expiryMs: 13, attemptsMax: 14, backoffMs: 15, backoffMaxMs: 16 },
      reconciliation: { intervalMs: 17 },
      retention: { intervalMs: 18, idempotencyKeysMs: 1800 },
      scrub: { bytesPerSecondMax: 19, pauseMs: 20 },
      tombstones: { purgeIntervalMs: 21 },
    });
    expect(gatewayOptionsOf(config)).toEqual({
      listen: ['127.0.0.1:8081'],
      nodes: peers,
      plaintext: 'anywhere',
      http,
      ...entrance,
      replicationFactor: 2,
    });
  });

  test('config: a missing required setting is reported with every way to set it', () => {
    expect(thrownBy(() => nodeOptionsOf(mergeSettings([])))).toEqual(
      badConfig('id is not set: give --id, MENDLOG_ID, or id in mendlog.json'),
    );
    const several = file({ id: 'n', dataDir: 'd', listen: ['127.0.0.1:1', '127.0.0.1:2'] });
    expect(thrownBy(() => nodeOptionsOf(mergeSettings([several])))).toEqual(badConfig(/listens on only one/));
  });

  test.each([
    [{ merkle: { dept: 3 } }, 'unknown key merkle.dept in mendlog.json: did you mean merkle.depth?'],
    [{ Merkle: { depth: 3 } }, 'unknown key Merkle in mendlog.json: did you mean merkle?'],
    [{ 'merkle.dept': 3 }, 'unknown key merkle.dept in mendlog.json: did you mean merkle.depth?'],
    [{ depth: 3 }, 'unknown key depth in mendlog.json: did you mean merkle.depth?'],
    [
      { merkle: { hash: 3 } },
      'unknown key merkle.hash in mendlog.json: expected one of merkle.depth, merkle.segmentSize',
    ],
    [
      { 'merkle.hash': 3 },
      'unknown key merkle.hash in mendlog.json: expected one of merkle.depth, merkle.segmentSize',
    ],
    [{ datadir: 'x' }, 'unknown key datadir in mendlog.json: did you mean dataDir?'],
    [{ hint: { expiryMs: 1 } }, 'unknown key hint in mendlog.json: did you mean hints?'],
    [
      { http: { allowedOrigins: ['*'] } },
      'http.allowedOrigins in mendlog.json is ["*"]: expected a list of origins such as https://app.example.com',
    ],
    [{ merkle: 10 }, 'merkle in mendlog.json is 10: expected an object'],
    [{ merkle: [] }, 'merkle in mendlog.json is []: expected an object'],
    [{ merkle: { depth: '10' } }, 'merkle.depth in mendlog.json is "10": expected an integer from 0 to 20'],
    [{ merkle: { depth: null } }, 'merkle.depth in mendlog.json is null: expected an integer from 0 to 20'],
    [
      { merkle: { segmentSize: 300 } },
      'merkle.segmentSize in mendlog.json is 300: expected a multiple of 250',
    ],
    [
      { readRepair: { mode: 'sometimes' } },
      'readRepair.mode in mendlog.json is "sometimes": expected one of blocking, async, off',
    ],
    [{ readRepair: { chance: 2 } }, /expected a number from 0 to 1$/],
    [{ peers: { node1: 'ftp://x' } }, /^peers in mendlog\.json is .*: expected URLs by node id/],
    [{ peers: ['http://x'] }, /^peers in mendlog\.json is .*: expected URLs by node id/],
    [
      { peers: { n1: 'http://[::1]', n2: 'http://[::1]:80' } },
      'peers in mendlog.json has the same address for n1 and n2: [::1]:80',
    ],
    [{ peers: { ' n1': 'http://x' } }, /^a node id in peers in mendlog\.json is " n1": expected 1 to 100 of/],
    [{ listen: 'here' }, /expected an address such as 127\.0\.0\.1:8081, or a list of them$/],
    [{ listen: [] }, /expected an address/],
    [{ id: '' }, 'id in mendlog.json is "": expected a name'],
    [{ ports: { base: 65529 } }, 'ports.base in mendlog.json is 65529: expected an integer from 1 to 65528'],
    [[], 'mendlog.json does not contain a JSON object'],
    [null, 'mendlog.json does not contain a JSON object'],
  ])('config: a mistake in a file is reported with its location (%j)', (content, message) => {
    expect(thrownBy(() => file(content))).toEqual(badConfig(message));
  });

  test('config: invalid JSON, an empty file and Object.prototype keys are rejected', () => {
    expect(thrownBy(() => settingsOfFile('{', 'mendlog.json'))).toEqual(
      badConfig(/^mendlog\.json is not JSON: /),
    );
    expect(thrownBy(() => settingsOfFile('\n', 'f'))).toEqual(
      badConfig('f is empty: write {} for no settings'),
    );
    for (const key of ['__proto__', 'constructor', 'toString', 'hasOwnProperty']) {
      const text = `{${JSON.stringify(key)}: 1}`;
      expect(thrownBy(() => settingsOfFile(text, 'f'))).toEqual(badConfig(/^unknown key /));
    }
  });

  test.each([
    [
      'MENDLOG_TTL',
      '1',
      'unknown variable MENDLOG_TTL: unset it, or see docs/configuration.md for the variables',
    ],
    ['MENDLOG_MERKLE_DEPT', '1', 'unknown variable MENDLOG_MERKLE_DEPT: did you mean MENDLOG_MERKLE_DEPTH?'],
    [
      'MENDLOG_CLUSTERSECRET',
      'x',
      'unknown variable MENDLOG_CLUSTERSECRET: did you mean MENDLOG_CLUSTER_SECRET?',
    ],
    ['MENDLOG_MERKLE_DEPTH', '', 'MENDLOG_MERKLE_DEPTH is "": expected an integer from 0 to 20'],
    ['MENDLOG_MERKLE_DEPTH', '1e1', 'MENDLOG_MERKLE_DEPTH is "1e1": expected an integer from 0 to 20'],
    ['MENDLOG_MERKLE_DEPTH', '1.5', 'MENDLOG_MERKLE_DEPTH is "1.5": expected an integer from 0 to 20'],
    [
      'MENDLOG_PEERS',
      'http://127.0.0.1:8081',
      'MENDLOG_PEERS has "http://127.0.0.1:8081": a peer looks like node1=http://127.0.0.1:8081',
    ],
    ['MENDLOG_PEERS', 'node1=http://127.0.0.1:1,', /^MENDLOG_PEERS has "": a peer looks like /],
    [
      'MENDLOG_PEERS',
      'n1=http://127.0.0.1:1, n1=http://127.0.0.1:2',
      'MENDLOG_PEERS has n1 twice: as http://127.0.0.1:1 and as http://127.0.0.1:2',
    ],
    [
      'MENDLOG_PEERS',
      'n1=http://127.0.0.1:1,n2=http://localhost:1/',
      'MENDLOG_PEERS has the same address for n1 and n2: 127.0.0.1:1',
    ],
    ['MENDLOG_LISTEN', '127.0.0.1', /^MENDLOG_LISTEN is "127\.0\.0\.1": expected an address/],
  ])(
    'config: a mistake in the environment is reported with its variable (%s=%s)',
    (variable, text, message) => {
      expect(thrownBy(() => settingsOfEnvironment({ [variable]: text }))).toEqual(badConfig(message));
    },
  );

  test('config: whitespace in a list of nodes or addresses is ignored', () => {
    const found = settingsOfEnvironment({
      MENDLOG_PEERS: ' n1=http://127.0.0.1:1,\n n2 = http://127.0.0.1:2 ',
      MENDLOG_LISTEN: '127.0.0.1:1, 127.0.0.1:2',
    });
    expect(Object.fromEntries(found)).toEqual({
      peers: { n1: 'http://127.0.0.1:1', n2: 'http://127.0.0.1:2' },
      listen: ['127.0.0.1:1', '127.0.0.1:2'],
    });
  });

  test.each([
    ['{"peers": {"n1": "http://a", "n1" : "http://b"}}', 'peers.n1'],
    ['{"merkle": {"depth": 8}, "merkle": {"segmentSize": 500}}', 'merkle'],
    ['{"merkle.depth": 7, "merkle": {"depth": 8}}', 'merkle.depth'],
    [String.raw`{"listen": ["{", "\"id\":", "id"], "id": "id", "\u0069d": "n"}`, 'id'],
  ])('config: a duplicate key in a file is reported, since one value would be lost (%s)', (text, key) => {
    expect(thrownBy(() => settingsOfFile(text, 'f'))).toEqual(
      badConfig(`duplicate key ${key} in f: remove one`),
    );
  });

  test('config: a byte-order mark at the start of a file is ignored', () => {
    expect([...settingsOfFile('\ufeff{"id": "n1"}', 'f')]).toEqual([['id', 'n1']]);
  });

  test.each([
    ['{\n  "id": "n1",\n}', 'line 3, column 1: property name expected at }'],
    ['{\n  // of node 1\n  "id": "n1"}', 'line 2, column 3: invalid comment token at // of node 1'],
    ['{“id”: “n1”}', 'line 1, column 2: invalid symbol at “id”'],
    ["{'id': 'n1'}", "line 1, column 2: invalid symbol at 'id'"],
    ['{id: "n1"}', 'line 1, column 2: invalid symbol at id'],
    ['{"id": "n1"\n"dataDir": "d"}', 'line 2, column 1: comma expected at "dataDir"'],
    [
      String.raw`{"dataDir": "C:\data"}`,
      String.raw`line 1, column 13: invalid escape character at "C:\data"`,
    ],
    [String.raw`{"dataDir": "C:\users"}`, String.raw`line 1, column 13: invalid unicode at "C:\users"`],
    ['{"id": "n1\n"}', 'line 1, column 8: unexpected end of string at "n1'],
    ['{"ports": {"base": 08080}}', 'line 1, column 21: comma expected at 8080'],
    ['\ufeff{"id": ', 'line 1, column 8: value expected at the end'],
  ])('config: a JSON syntax error is reported with line and cause (%j)', (text, why) => {
    expect(thrownBy(() => settingsOfFile(text, 'f'))).toEqual(badConfig(`f is not JSON: ${why}`));
  });

  test('config: a backslash that formed an accidental escape is reported', () => {
    expect(thrownBy(() => settingsOfFile(String.raw`{"dataDir": "C:\temp"}`, 'f'))).toEqual(
      badConfig(String.raw`dataDir in f is "C:\temp": a backslash in a string must be doubled: \\`),
    );
  });

  test('config: no syntax error is reported for generated JSON (random content)', async () => {
    await fc.assert(
      fc.property(fc.jsonValue(), fc.constantFrom(0, 2), (value, indent) => {
        expect(jsonSyntaxError(JSON.stringify(value, null, indent))).toBeUndefined();
      }),
    );
  });

  test('config: JSON that is too deeply nested gets no diagnosis, and no exception', () => {
    expect(jsonSyntaxError(`${'['.repeat(99_000)}x`)).toBeUndefined();
    const deep = `{"id": ${'['.repeat(40_000)}${']'.repeat(40_000)}}`;
    expect(duplicateKeyOf(deep)).toBeUndefined();
  });

  test('config: quotes and newlines around the value of a variable are ignored', () => {
    const found = settingsOfEnvironment({ MENDLOG_ID: '"n1"', MENDLOG_MERKLE_DEPTH: '8\r\n' });
    expect(Object.fromEntries(found)).toEqual({ id: 'n1', 'merkle.depth': 8 });
  });

  test('config: generated JSON has no duplicate keys (random content)', async () => {
    await fc.assert(
      fc.property(fc.jsonValue(), (value) => duplicateKeyOf(JSON.stringify(value)) === undefined),
    );
  });

  test('config: the secret, the log level and unrelated variables are not parsed as settings', () => {
    const env = {
      MENDLOG_CLUSTER_SECRET: 's',
      MENDLOG_LOG_LEVEL: 'debug',
      MENDLOG_KERNEL: 'wasm',
      PATH: '/bin',
      mendlog_id: 'x',
    };
    expect([...settingsOfEnvironment(env)]).toEqual([]);
  });

  test('config: variables that a container platform sets for similarly named services are ignored', () => {
    const env = {
      MENDLOG_SERVICE_HOST: '10.0.0.11',
      MENDLOG_SERVICE_PORT: '8081',
      MENDLOG_SERVICE_PORT_HTTP: '8081',
      MENDLOG_PORT: 'tcp://10.0.0.11:8081',
      MENDLOG_PORT_8081_TCP: 'tcp://10.0.0.11:8081',
      MENDLOG_PORT_8081_TCP_PROTO: 'tcp',
      MENDLOG_PORT_8081_TCP_PORT: '8081',
      MENDLOG_PORT_8081_TCP_ADDR: '10.0.0.11',
      MENDLOG_GATEWAY_SERVICE_HOST: '10.0.0.12',
      MENDLOG_GATEWAY_PORT: 'tcp://10.0.0.12:8080',
      MENDLOG_NAME: '/app/mendlog',
      MENDLOG_ENV_NODE_VERSION: '22.0.0',
    };
    expect([...settingsOfEnvironment({ ...env, MENDLOG_ID: 'n1' })]).toEqual([['id', 'n1']]);
  });

  test.each([
    ['MENDLOG_PORT', '8081'],
    ['MENDLOG_NAME', 'node1'],
  ])('config: an unknown variable that a user may have typed is still reported (%s=%s)', (variable, text) => {
    expect(thrownBy(() => settingsOfEnvironment({ [variable]: text }))).toEqual(
      badConfig(new RegExp(`^unknown variable ${variable}: (did you mean|unset it)`)),
    );
  });

  test('config: any JSON yields either valid settings or one clear error (random content)', async () => {
    const content = fc.oneof(
      fc.jsonValue(),
      fc.dictionary(fc.constantFrom(...SETTING_KEYS, 'merkle', 'hints', 'ports'), fc.jsonValue()),
    );
    await fc.assert(
      fc.property(content, (value) => {
        const outcome = thrownBy(() => mergeSettings([file(value)]));
        if (outcome instanceof Error) {
          expect(outcome).toEqual(badConfig(/^[^\n]+$/));
        }
      }),
    );
  });
});

describe('nearest name', () => {
  test.each([
    ['merkle.dept', 'merkle.depth'],
    ['MERKLE.DEPTH', 'merkle.depth'],
    ['hints.expiry', 'hints.expiryMs'],
    ['port.base', 'ports.base'],
    ['readrepair', 'readRepair.mode'],
    // Of names that are equally far the first.
    ['x'.repeat(100_000), 'transport.plaintext'],
  ])('nearest name: suggests the setting with the smallest edit distance (%#)', (name, nearest) => {
    expect(nearestName(name, SETTING_KEYS)).toBe(nearest);
  });
});

describe('documentation', () => {
  const page = readFileSync(new URL('../../../../../docs/configuration.md', import.meta.url), 'utf8');
  const rows = [...page.matchAll(/^\| `.*$/gm)].map(([row]) =>
    row
      .split('|')
      .slice(1, -1)
      .map((cell) => cell.trim()),
  );

  test('configuration.md: the table matches the schema row by row', () => {
    const defaults = mergeSettings([]);
    const expected = SETTING_KEYS.map((key) => {
      const value = defaults[key];
      const { expected, meaning } = settingOf(key);
      return [
        `\`${key}\``,
        `\`${variableOf(key)}\``,
        expected,
        value === undefined ? '' : `\`${value}\``,
        meaning,
      ];
    });
    expect(rows).toEqual(expected);
  });
});
