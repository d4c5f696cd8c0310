/**
 * Validates the options of createNode before anything is opened. JavaScript callers can pass anything, and a
 * node started with incomplete options would leave behind an unusable data directory.
 */
import { adviceForName, MendlogError } from '@mendlog/core';
import type { HttpTimeouts } from '../../api/http/server.ts';
import { checkNodeId, checkPeers } from '../../common/peer-list.ts';
import { NODE_SETTINGS } from '../../settings/node-settings.ts';
import { checkTimeoutOrder } from '../../settings/server-settings.ts';
import { checkedOption, isSetting, type Setting, type SettingTable } from '../../settings/setting.ts';
import type { LoneNodeOptions, NodeOptions } from './node-options.ts';

/** How an option is validated. `other` stands for an option that is not a setting, and is checked separately. */
export type OptionRule = Setting | SettingTable | 'other' | { readonly [name: string]: 'other' };

export const HTTP_TIMEOUTS: Record<keyof HttpTimeouts, 'other'> = { headersMs: 'other', requestMs: 'other' };

const OPTIONS: Record<keyof NodeOptions, OptionRule> = {
  id: 'other',
  dataDir: 'other',
  recover: 'other',
  store: 'other',
  notes: 'other',
  listen: 'other',
  peers: 'other',
  secret: 'other',
  previousSecret: 'other',
  log: 'other',
  worker: 'other',
  httpTimeouts: HTTP_TIMEOUTS,
  ...NODE_SETTINGS,
};

/** Returns the options with `id` and `listen` filled in. Throws BAD_CONFIG. */
export function checkNodeOptions(options: NodeOptions | LoneNodeOptions): NodeOptions {
  const { dataDir, log, peers } = options;
  checkSection('', options, OPTIONS);
  checkTimeoutOrder(options);
  for (const name of ['id', 'listen'] as const)
    if (options[name] === undefined && Object.keys(peers ?? {}).length > 0)
      throw new MendlogError('BAD_CONFIG', `${name} is required for a node with peers`);
  if (options.join !== undefined && options.id === undefined)
    throw new MendlogError('BAD_CONFIG', 'id is required for a node that joins a cluster');
  const { id = 'node1', listen = '127.0.0.1:0' } = options;
  checkNodeId(id, 'id');
  if (dataDir !== undefined && typeof dataDir !== 'string')
    throw new MendlogError('BAD_CONFIG', `dataDir is ${dataDir}: expected a directory path`);
  checkStoreOptions(options);
  checkPeers(peers ?? {}, 'peers');
  // JavaScript callers may pass null for no logger.
  const calls = [log?.debug, log?.info, log?.warn];
  if (log !== undefined && log !== null && !calls.every((call) => typeof call === 'function'))
    throw new MendlogError(
      'BAD_CONFIG',
      'log must be a logger with debug, info and warn methods, like pino()',
    );
  return { ...options, id, listen };
}

/** `store` and `dataDir` are mutually exclusive, and some options apply to only one of them. */
function checkStoreOptions(options: LoneNodeOptions | NodeOptions): void {
  const { store, notes, dataDir, scrub, compression, recover, worker } = options;
  const refuse = (message: string) => {
    throw new MendlogError('BAD_CONFIG', message);
  };
  for (const [name, value] of Object.entries({ recover, worker }))
    if (value !== undefined && typeof value !== 'boolean')
      refuse(`${name} is ${JSON.stringify(value)}: expected true or false`);
  if (store === undefined) {
    if (notes !== undefined) refuse('notes requires a custom store: a dataDir keeps its own metadata');
    return;
  }
  if (typeof store?.apply !== 'function')
    refuse('invalid store: expected an engine that passes storeConformance');
  if (dataDir !== undefined) refuse('store and dataDir are mutually exclusive: remove one of them');
  if (recover === true) refuse('recover needs a dataDir: to recover a custom store, give it a new storeId');
  if (worker === true)
    refuse('a custom store cannot be passed to a worker thread: use dataDir, or remove worker');
  if (compression !== undefined) refuse('compression requires a dataDir: a custom store has its own format');
  if (options.previousSecret !== undefined)
    refuse('previousSecret requires a dataDir: a custom store is keyed by its creator');
  if (scrub !== undefined) refuse('scrub requires a dataDir: it cannot check a custom store');
}

/** Rejects unknown option names and values that the corresponding setting does not allow. */
export function checkSection(
  prefix: string,
  options: object,
  table: Readonly<Record<string, OptionRule>>,
): void {
  for (const [name, value] of Object.entries(options)) {
    const rule = Object.hasOwn(table, name) ? table[name] : undefined;
    if (rule === undefined) {
      const advice = adviceForName(name, Object.keys(table), prefix);
      throw new MendlogError('BAD_CONFIG', `unknown option ${prefix}${name}: ${advice}`);
    }
    if (value === undefined || rule === 'other') continue;
    if (isSetting(rule)) checkedOption(prefix + name, value, rule);
    else if (typeof value === 'object' && value !== null) checkSection(`${prefix}${name}.`, value, rule);
    else throw new MendlogError('BAD_CONFIG', `${prefix}${name} is ${String(value)}: expected an object`);
  }
}
