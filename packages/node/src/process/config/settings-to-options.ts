/** Converts settings to the options of createNode and createGateway. */
import { MendlogError } from '@mendlog/core';
import type { CertificateFiles } from '../../api/http/load-and-reload-certificates.ts';
import { NODE_SETTINGS } from '../../settings/node-settings.ts';
import { SERVER_SETTINGS } from '../../settings/server-settings.ts';
import { mapSettings, type SettingTable, type ValuesOf } from '../../settings/setting.ts';
import type { GatewayOptions } from '../gateway/gateway.ts';
import type { NodeOptions } from './node-options.ts';
import { optionOf, variableOf } from './read-config.ts';
import { type Config, keyOf, type SettingKey } from './setting-keys.ts';

/** Returns a node's options, without the secret and the logger. Throws BAD_CONFIG if a required setting is missing. */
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
    ...optionsIn(config, NODE_SETTINGS),
    tls: tlsOf(config),
  };
}

/** Returns a gateway's options, without the secret and logger. Throws BAD_CONFIG if a required setting is missing. */
export function gatewayOptionsOf(config: Config): GatewayOptions {
  return {
    listen: [required(config, 'listen')].flat(),
    nodes: required(config, 'peers'),
    ...optionsIn(config, SERVER_SETTINGS),
    tls: tlsOf(config),
  };
}

function optionsIn<Table extends SettingTable>(config: Config, table: Table): ValuesOf<Table> {
  return mapSettings(table, (setting, path) => config[keyOf(setting, path)]);
}

/**
 * Returns the certificate files, or undefined if HTTPS is not configured. Throws BAD_CONFIG if only one of the
 * certificate and the key is set.
 */
function tlsOf(config: Config): CertificateFiles | undefined {
  if (config['tls.certFile'] === undefined && config['tls.keyFile'] === undefined) return undefined;
  return {
    certFile: required(config, 'tls.certFile'),
    keyFile: required(config, 'tls.keyFile'),
    clientCaFile: config['tls.clientCaFile'],
  };
}

/** Returns the data directory. Throws BAD_CONFIG if it is not set. */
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
