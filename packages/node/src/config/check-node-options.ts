/**
 * Checks the options of createNode before anything is opened: JavaScript lets anything through, and a
 * node that began with half of what it needs would leave a folder that no other can use.
 */
import { MendlogError, nearestName } from '@mendlog/core';
import { checkNodeId, checkPeers } from '../common/peer-list.js';
import type { LoneNodeOptions, NodeOptions } from './node-options.js';
import { factsOf, type SettingKey, Settings } from './settings.js';

type Sections =
  | 'tls'
  | 'http'
  | 'limits'
  | 'merkle'
  | 'hints'
  | 'reconciliation'
  | 'retention'
  | 'tombstones'
  | 'scrub';
/** The setting that an option is too: what the one may be, the other may be. Others have checks of their own. */
type OptionFacts = SettingKey | 'other';
type OptionTable = {
  readonly [Name in keyof Required<NodeOptions>]: Name extends Sections
    ? { readonly [Inner in keyof NonNullable<NodeOptions[Name]>]-?: OptionFacts }
    : OptionFacts;
};

const OPTIONS: OptionTable = {
  id: 'other',
  dataDir: 'other',
  recover: 'other',
  store: 'other',
  notes: 'other',
  listen: 'other',
  peers: 'other',
  secret: 'other',
  log: 'other',
  httpTimeouts: 'other',
  replicationFactor: 'replication.factor',
  consistency: 'consistency.default',
  plaintext: 'transport.plaintext',
  readRepair: 'readRepair.mode',
  readRepairChance: 'readRepair.chance',
  writeTimeoutMs: 'timeouts.writeMs',
  readTimeoutMs: 'timeouts.readMs',
  access: 'access',
  tls: { certFile: 'tls.certFile', keyFile: 'tls.keyFile', clientCaFile: 'tls.clientCaFile' },
  limits: {
    requestsPerSecond: 'limits.requestsPerSecond',
    bytesPerSecond: 'limits.bytesPerSecond',
    connectionsPerAddress: 'limits.connectionsPerAddress',
  },
  http: { allowedOrigins: 'http.allowedOrigins', allowedHosts: 'http.allowedHosts' },
  merkle: { depth: 'merkle.depth', segmentSize: 'merkle.segmentSize' },
  hints: {
    expiryMs: 'hints.expiryMs',
    attemptsMax: 'hints.attemptsMax',
    backoffMs: 'hints.backoffMs',
    backoffMaxMs: 'hints.backoffMaxMs',
  },
  reconciliation: { intervalMs: 'reconciliation.intervalMs' },
  retention: { intervalMs: 'retention.intervalMs' },
  tombstones: { purgeIntervalMs: 'tombstones.purgeIntervalMs' },
  scrub: { bytesPerSecondMax: 'scrub.bytesPerSecondMax', pauseMs: 'scrub.pauseMs' },
};

/** Gives them back whole. Throws BAD_CONFIG with what is wrong and what was expected. */
export function checkNodeOptions(options: NodeOptions | LoneNodeOptions): NodeOptions {
  const { dataDir, log, peers } = options;
  checkSection('', options, OPTIONS);
  for (const name of ['id', 'listen'] as const)
    if (options[name] === undefined && Object.keys(peers ?? {}).length > 0)
      throw new MendlogError(
        'BAD_CONFIG',
        `${name} is not given: a node that has peers needs one of its own`,
      );
  const { id = 'node1', listen = '127.0.0.1:0' } = options;
  checkNodeId(id, 'id');
  if (dataDir !== undefined && typeof dataDir !== 'string')
    throw new MendlogError('BAD_CONFIG', `dataDir is ${dataDir}: expected the name of a folder`);
  checkStoreOptions(options);
  checkPeers(peers ?? {}, 'peers');
  // Programs in plain JavaScript may say null for none.
  const calls = [log?.debug, log?.info, log?.warn];
  if (log !== undefined && log !== null && !calls.every((call) => typeof call === 'function'))
    throw new MendlogError('BAD_CONFIG', 'log is no logger: it needs debug, info and warn, as pino() has');
  return { ...options, id, listen };
}

/** A node has one place for its records, and what concerns the disk below a data folder goes with that alone. */
function checkStoreOptions({ store, notes, dataDir, scrub, recover }: LoneNodeOptions | NodeOptions): void {
  const refuse = (what: string) => {
    throw new MendlogError('BAD_CONFIG', what);
  };
  if (recover !== undefined && typeof recover !== 'boolean')
    refuse(`recover is ${JSON.stringify(recover)}: expected true or false`);
  if (store === undefined) {
    if (notes !== undefined) refuse('notes belong to a store that you give: the folder dataDir has its own');
    return;
  }
  if (typeof store?.apply !== 'function')
    refuse('store is no store: expected an engine that passes storeConformance');
  if (dataDir !== undefined)
    refuse('store and dataDir are two places for the same records: leave one of them out');
  if (recover === true) refuse('recover needs a dataDir: to recover a custom store, give it a new storeId');
  if (scrub !== undefined) refuse('scrub checks the files of a dataDir, and not a store that you give');
}

/** Each option has a name that there is, and a value that its setting may have. */
function checkSection(
  prefix: string,
  options: object,
  table: Readonly<Record<string, OptionFacts | Readonly<Record<string, OptionFacts>>>>,
): void {
  for (const [name, value] of Object.entries(options)) {
    const facts = Object.hasOwn(table, name) ? table[name] : undefined;
    if (facts === undefined) {
      const meant = nearestName(name, Object.keys(table));
      throw new MendlogError(
        'BAD_CONFIG',
        `there is no option ${prefix}${name}: did you mean ${prefix}${meant}?`,
      );
    }
    if (value === undefined || facts === 'other') continue;
    if (typeof facts === 'string') checkOption(prefix + name, value, facts);
    else if (typeof value === 'object' && value !== null) checkSection(`${prefix}${name}.`, value, facts);
    else throw new MendlogError('BAD_CONFIG', `${prefix}${name} is ${String(value)}: expected an object`);
  }
}

function checkOption(name: string, value: unknown, key: SettingKey): void {
  if (Settings.shape[key].safeParse(value).success) return;
  const shown = typeof value === 'string' ? `"${value}"` : String(value);
  throw new MendlogError('BAD_CONFIG', `${name} is ${shown}: expected ${factsOf(key).expected}`);
}
