/** How calls between processes behave on a slow link, and when their node becomes unfit. */
import type { Lane } from '@mendlog/transport/socket';
import type { peer } from './peer-procedures.js';

type PeerCallName = keyof typeof peer;

const CONTROL: readonly PeerCallName[] = ['heartbeat', 'totals'];
const BULK: readonly PeerCallName[] = [
  'offer',
  'replay',
  'wholes',
  'fill',
  'stretch',
  'items',
  'symbols',
  'roots',
];

/** The calls that do not take the call lane, by path. */
export const PEER_LANES: ReadonlyMap<string, Lane> = new Map([
  ...CONTROL.map((name): [string, Lane] => [`peer.${name}`, 'control']),
  ...BULK.map((name): [string, Lane] => [`peer.${name}`, 'bulk']),
]);

/** The steps of partition changes and trims, which wait for every working node although a majority is enough. */
export function needsOnlyMajority(path: string): boolean {
  return /^peer\.(mergeCatalog|trim|fence)$/.test(path);
}
