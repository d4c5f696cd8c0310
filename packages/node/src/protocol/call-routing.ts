/**
 * Classifies peer calls: by their priority on a slow link, and by whether they may be abandoned on an unhealthy node.
 */
import type { Lane } from '@mendlog/transport/socket';
import type { peer } from './peer-procedures.ts';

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
  'differingRoots',
];

/** The lane (message priority) of peer calls, by path. Calls that are not listed use the default lane, `call`. */
export const PEER_LANES: ReadonlyMap<string, Lane> = new Map([
  ...CONTROL.map((name): [string, Lane] => [`peer.${name}`, 'control']),
  ...BULK.map((name): [string, Lane] => [`peer.${name}`, 'bulk']),
]);

/**
 * Whether a call is a step of a partition change or trim. These wait for every working node although a majority is
 * enough, so a call to an unhealthy node can be abandoned.
 */
export function needsOnlyMajority(path: string): boolean {
  return /^peer\.(mergeCatalog|changeCatalog|trim|fence|fenceAll)$/.test(path);
}

/** Whether a majority of these nodes is left without one of them. If not, such a step must wait for each. */
export function canSpareOne(nodeIds: readonly string[]): boolean {
  return nodeIds.length >= 3;
}
