/** Converts settings to the options of createNode and createGateway. */
import { MendlogError } from '@mendlog/core';
import type { ShutdownOptions } from '../api/graceful-shutdown.js';
import type { HttpOptions } from '../api/http-options.js';
import type { CertificateFiles } from '../api/tls-certificates.js';
import type { GatewayOptions } from '../gateway/gateway.js';
import type { LimitOptions } from '../overload/rate-limiter.js';
import type { NodeOptions } from './node-options.js';
import { optionOf, variableOf } from './read-config.js';
import type { Config, SettingKey } from './settings-table.js';

/** Omits the secret and the logger. Throws BAD_CONFIG if a required setting is missing. */
export function nodeOptionsOf(config: Config): NodeOptions {
  const id = required(config, 'id');
  const dataDir = required(config, 'dataDir');
  const [listen, ...more] = [required(config, 'listen')].flat();
  if (listen === undefined || more.length > 0)
    throw new MendlogError('BAD_CONFIG', 'listen has several addresses, but a node listens on only one');
  return {
    id,
    dataDir,
    listen,
    peers: config.peers ?? {},
    join: config.join,
    advertise: config.advertise,
    zone: config.zone,
    plaintext: config['transport.plaintext'],
    replicationFactor: config['replication.factor'],
    consistency: config['consistency.default'],
    readRepair: config['readRepair.mode'],
    readRepairChance: config['readRepair.chance'],
    writeTimeoutMs: config['timeouts.writeMs'],
    readTimeoutMs: config['timeouts.readMs'],
    http: httpOf(config),
    access: config.access,
    tokenLeaseMs: config.tokenLeaseMs,
    limits: limitsOf(config),
    tls: tlsOf(config),
    shutdown: shutdownOf(config),
    merkle: { depth: config['merkle.depth'], segmentSize: config['merkle.segmentSize'] },
    hints: {
      expiryMs: config['hints.expiryMs'],
      attemptsMax: config['hints.attemptsMax'],
      backoffMs: config['hints.backoffMs'],
      backoffMaxMs: config['hints.backoffMaxMs'],
    },
    retention: { intervalMs: config['retention.intervalMs'] },
    tombstones: { purgeIntervalMs: config['tombstones.purgeIntervalMs'] },
    compression: config.compression,
    scrub: { bytesPerSecondMax: config['scrub.bytesPerSecondMax'], pauseMs: config['scrub.pauseMs'] },
    reconciliation: { intervalMs: config['reconciliation.intervalMs'] },
  };
}

/** Omits the secret and the logger. Throws BAD_CONFIG if a required setting is missing. */
export function gatewayOptionsOf(config: Config): GatewayOptions {
  return {
    listen: [required(config, 'listen')].flat(),
    nodes: required(config, 'peers'),
    plaintext: config['transport.plaintext'],
    replicationFactor: config['replication.factor'],
    http: httpOf(config),
    access: config.access,
    tokenLeaseMs: config.tokenLeaseMs,
    limits: limitsOf(config),
    tls: tlsOf(config),
    shutdown: shutdownOf(config),
  };
}

function shutdownOf(config: Config): ShutdownOptions {
  return { delayMs: config['shutdown.delayMs'], timeoutMs: config['shutdown.timeoutMs'] };
}

function httpOf(config: Config): HttpOptions {
  return {
    allowedOrigins: config['http.allowedOrigins'],
    allowedHosts: config['http.allowedHosts'],
    trustedProxies: config['http.trustedProxies'],
    keepAliveMs: config['http.keepAliveMs'],
  };
}

/** Throws BAD_CONFIG if only one of the certificate and the key is set. */
function tlsOf(config: Config): CertificateFiles | undefined {
  if (config['tls.certFile'] === undefined && config['tls.keyFile'] === undefined) return undefined;
  return {
    certFile: required(config, 'tls.certFile'),
    keyFile: required(config, 'tls.keyFile'),
    clientCaFile: config['tls.clientCaFile'],
  };
}

function limitsOf(config: Config): LimitOptions {
  return {
    requestsPerSecond: config['limits.requestsPerSecond'],
    bytesPerSecond: config['limits.bytesPerSecond'],
    connectionsPerAddress: config['limits.connectionsPerAddress'],
  };
}

/** Throws BAD_CONFIG if it is not set. */
export function dataDirOf(config: Config): string {
  return required(config, 'dataDir');
}

function required<Key extends SettingKey>(config: Config, key: Key): NonNullable<Config[Key]> {
  const value = config[key];
  if (value !== undefined && value !== null) return value;
  throw new MendlogError(
    'BAD_CONFIG',
    `${key} is not set: give ${optionOf(key)}, ${variableOf(key)}, or ${key} in mendlog.json`,
  );
}
